using System.Collections.Concurrent;
using System.Reflection;
using HaActors.Lab.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework<LabTestFramework>]

namespace HaActors.Lab.Tests;

/// <summary>Runs the test classes by <see cref="LabSchedule"/>. xunit has only one level of concurrency, and no fixed order.</summary>
public sealed class LabTestFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken) =>
            await new Runner().Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class Runner : XunitTestAssemblyRunner
    {
        protected override async ValueTask<RunSummary> RunTestCollections(XunitTestAssemblyRunnerContext ctxt, Exception? exception)
        {
            if (exception is not null)
                return await base.RunTestCollections(ctxt, exception);

            var summaries = new ConcurrentQueue<RunSummary>();
            foreach (var phase in LabSchedule.Arrange(OrderTestCollections(ctxt), collection => collection.TestCases[0].TestClass))
            {
                await Parallel.ForEachAsync(phase, new ParallelOptions { MaxDegreeOfParallelism = phase.Key }, async (collection, _) =>
                {
                    if (!ctxt.CancellationTokenSource.IsCancellationRequested)
                        summaries.Enqueue(await RunTestCollection(ctxt, collection.Collection, collection.TestCases));
                });
            }

            var total = new RunSummary();
            foreach (var summary in summaries)
                total.Aggregate(summary);
            return total;
        }
    }
}
