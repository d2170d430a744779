using System.Reflection;
using System.Runtime.Loader;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Tests.ObjectStores;

/// <summary>Loads the host as in a program that does not reference the AWS SDK.</summary>
public sealed class WithoutSdkTests
{
    private static readonly Assembly Host = new WithoutSdk().LoadFromAssemblyPath(typeof(ObjectStoreFactory).Assembly.Location);

    [Fact]
    public void A_directory_opens() => Assert.Equal(nameof(DirectoryStore), Open(Path.GetTempPath()).GetType().Name);

    [Fact]
    public void A_bucket_is_refused_with_the_name_of_the_package() =>
        Assert.Contains("package Coterie.S3", Assert.Throws<IOException>(() => Open("s3://bucket")).Message);

    /// <summary>Many applications scan all loaded assemblies for their handlers or mappings.</summary>
    [Fact]
    public void All_types_of_the_host_load() => Assert.NotEmpty(Host.GetTypes());

    private static object Open(string address)
    {
        var type = Host.GetType(typeof(ObjectStoreFactory).FullName!)!;
        var factory = Activator.CreateInstance(type, Host.CreateInstance(typeof(S3Options).FullName!));
        return type.GetMethod(nameof(ObjectStoreFactory.Open))!.CreateDelegate<Func<string, object>>(factory)(address);
    }

    private sealed class WithoutSdk : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.Split('.') is ["AWSSDK", ..] or ["Coterie", "S3"] ? throw new FileNotFoundException() : null;
    }
}
