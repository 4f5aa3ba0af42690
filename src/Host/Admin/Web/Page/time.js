// Formats times as relative, human-readable text, based on the node's clock. The exact time is shown in a tooltip.
import { html } from './html.js';

let ahead = 0;   // of the node's clock, milliseconds

export const setClock = now => { ahead = now - Date.now(); };

// Returns a <time> element whose relative time updates automatically, or an empty string if `iso` is not a valid time.
export function since(iso, before = '') {
  const at = Date.parse(iso);
  return at ? html`<time data-at="${at}" data-before="${before}"></time>` : '';
}

export function exact(at) {
  const local = new Date(at - new Date(at).getTimezoneOffset() * 60000);
  return local.toISOString().replace('T', ' ').replace('Z', '');
}

export function spoken(milliseconds) {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 2 * 86400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds / 60) % 60} min`.replace(' 0 min', '');
  return `${Math.floor(seconds / 86400)} days`;
}

export function tick(root = document) {
  const now = Date.now() + ahead;
  for (const element of root.querySelectorAll('time[data-at]')) {
    if (!element.title) element.title = exact(Number(element.dataset.at));
    const text = element.dataset.before + spoken(now - element.dataset.at);
    if (element.textContent !== text) element.textContent = text;
  }
}
