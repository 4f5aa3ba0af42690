namespace HaActors.Net.Native.Processes;

/// <summary>
/// Creates background threads that set their own name. To name another thread, the runtime writes to a file in /proc, which the worker's
/// sandbox denies.
/// </summary>
internal static class NamedThread
{
    /// <param name="stackSize">In bytes; 0 for the default.</param>
    public static Thread Create(string name, Action run, int stackSize = 0)
    {
        return new Thread(Run, stackSize) { IsBackground = true };

        void Run()
        {
            Thread.CurrentThread.Name = name;
            run();
        }
    }
}
