using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Validation;

/// <summary>
/// Validates constraints that span several keys. Runs even if individual values are invalid, and skips only the affected keys, so that one
/// run reports all errors.
/// </summary>
internal static class HaConfigValidator
{
    public static void Validate(HostSettings settings, ConfigObject root, ConfigReadContext reading, Interfaces interfaces)
    {
        var context = new ConfigValidationContext(settings, root, reading, interfaces);
        new VipValidator(context).Validate();
        new VipAddressValidator(context).Validate();
        new BackendValidator(context).Validate();
        new MailboxValidator(context).Validate();
        new FrontendValidator(context).Validate();
        new LoginValidator(context).Validate();
        new KernelModeValidator(context).Validate();
        new AcmeValidator(context).Validate();
        new BindValidator(context).Validate();
        new LoopValidator(context).Validate();
        new NodeValidator(context).Validate();
    }
}
