// Replaces generated names with those that the operator wrote.
const letters = text => text.replace(/[^a-z0-9]/gi, '').toLowerCase();

const builtIn = new Map([['sites-unknown', 'unknown hosts'], ['sites-redirect', 'redirect to HTTPS']]);

export const frontendTitle = name => name?.replace(/^sites-(https?)(?:-(\d+))?$/, (_, scheme, port) => `${scheme.toUpperCase()} sites${port ? `, port ${port}` : ''}`);
export const backendTitle = (tables, backend) => tables.backends?.[backend]?.title ?? builtIn.get(backend) ?? frontendTitle(backend);

export const serverTitle = server => letters(server.server) === letters(server.address ?? '') ? server.address : server.server;

// `key` is BACKEND/SERVER. Other text is returned unchanged.
export function titleOfKey(tables, key) {
  const server = tables.servers?.[key];
  if (!server) return backendTitle(tables, key);
  return tables.backends?.[server.backend] || serverTitle(server) !== server.server ? `${backendTitle(tables, server.backend)} ${serverTitle(server)}` : key;
}
