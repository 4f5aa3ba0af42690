// Builds the table rows, in the format of showRows, for the certificates that this node presents.
import { html } from './html.js';
import { backendTitle } from './names.js';

const looks = { valid: 'up', expired: 'down', failing: 'down' };
export const date = time => time ? `${time.slice(0, 16).replace('T', ' ')} UTC` : '–';
export const certificateState = state => html`<span class="state ${looks[state] ?? 'going'}">${state}</span>`;

export const certificateHead = () =>
  [{ key: 'head', cells: ['Certificate', ...['State', 'Expires', 'Next renewal'].map(content => ({ tag: 'th', content }))] }];

export const certificateRows = tables => Object.entries(tables.certificates ?? {}).map(([key, row]) => ({
  key,
  problem: row.state !== 'valid',
  text: `${row.names} ${row.subject} ${row.certificate} ${row.state}`,
  cells: [
    html`<span title="${row.certificate}">${row.names}</span> <small>${backendTitle(tables, row.subject)}</small>`,
    { content: html`${certificateState(row.state)} <small>${row.error ?? ''}</small>` },
    { content: date(row.ends) },
    { content: date(row.renews) },
  ],
}));
