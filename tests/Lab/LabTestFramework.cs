using System.Collections.Concurrent;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestFramework("HaActors.Lab.Tests.LabTestFramework", "HaActors.Lab.Tests")]

namespace HaActors.Lab.Tests;

/// <summary>Runs the test classes by <see cref="LabSchedule"/>. xunit has only one level of concurrency, and no fixed order.</summary>
public sealed class LabTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName assemblyName, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assemblyName, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> testCases,
        IMessageSink diagnostics,
        IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, testCases, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionsAsync(
            IMessageBus messageBus, CancellationTokenSource cancellationTokenSource)
        {
            var summaries = new ConcurrentQueue<RunSummary>();
            foreach (var phase in LabSchedule.Arrange(OrderTestCollections(), collection => collection.Item2[0].TestMethod.TestClass))
            {
                await Parallel.ForEachAsync(phase, new ParallelOptions { MaxDegreeOfParallelism = phase.Key }, async (collection, _) =>
                {
                    var (definition, cases) = collection;
                    if (!cancellationTokenSource.IsCancellationRequested)
                        summaries.Enqueue(await RunTestCollectionAsync(messageBus, definition, cases, cancellationTokenSource));
                });
            }

            var total = new RunSummary();
            foreach (var summary in summaries)
                total.Aggregate(summary);
            return total;
        }
    }
}
