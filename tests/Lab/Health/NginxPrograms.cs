namespace HaActors.Lab.Tests.Health;

internal static class NginxPrograms
{
    extension(RealService nginx)
    {
        /// <summary>Starts nginx with all its files in the service's folder and without an access log.</summary>
        /// <param name="http">Additional content for the <c>http</c> block.</param>
        public void StartNginx(int[] ports, string http)
        {
            var file = nginx.Write("nginx.conf", $$"""
                daemon off;
                pid {{nginx.Folder}}/pid;
                error_log stderr;
                events { worker_connections 500; }
                http {
                    access_log off;
                    client_body_temp_path {{nginx.Folder}}/body;
                    proxy_temp_path {{nginx.Folder}}/proxy;
                    fastcgi_temp_path {{nginx.Folder}}/fastcgi;
                    uwsgi_temp_path {{nginx.Folder}}/uwsgi;
                    scgi_temp_path {{nginx.Folder}}/scgi;
                    {{http}}
                }

                """);
            nginx.Start(ports, "/usr/sbin/nginx", "-c", file, "-e", "stderr");
        }
    }
}
