// Shows the traffic of frontends and backends: the current values and the last hour.
import { html, subject } from './html.js';
import { spoken } from './time.js';

export function short(number = 0) {
  for (const [unit, size] of [['G', 1e9], ['M', 1e6], ['k', 1e3]]) {
    if (number >= 10 * size) return `${Math.round(number / size)} ${unit}`;
  }

  return String(number);
}

export const count = (number, one, many = `${one}s`) => `${short(number)} ${number === 1 ? one : many}`;

const lately = row => `last ${spoken(1000 * row.pointSeconds * (row.counts ?? '').split(' ').length)}`;

// Draws a sparkline of up to an hour. `text` holds the values, separated by spaces. The newest value is drawn on the right.
function line(row, text, most) {
  const points = (text ?? '').split(' ').filter(Boolean).map(Number);
  if (points.length < 3) return '';
  const highest = Math.max(...points);
  const path = points.map((point, i) => `${i},${(19 - 17 * point / (highest || 1)).toFixed(1)}`).join(' ');
  return html`<span class="graph"><svg class="line" viewBox="0 0 ${points.length - 1} 20" preserveAspectRatio="none" role="img"><title>${lately(row)}: at most ${most(highest)}</title><polyline points="${path}"/></svg>
    <small>0 to ${most(highest)}, ${lately(row)}</small></span>`;
}

const rates = row => line(row, row.counts, most => `${(most / row.pointSeconds).toFixed(most < 10 * row.pointSeconds ? 1 : 0)}/s`);
const latencies = row => line(row, row.latencies, most => `${most} ms`);
const failures = row => row.failedLately ? html`<span class="bad" title="${lately(row)}: 5xx responses, bad requests and failed server connections">${subject('errors', `${row.type} ${row.name}`, count(row.failedLately, 'error'))}</span>` : '';

export const frontendHead = () => [{ key: 'head', cells: ['Frontend', { tag: 'th', content: 'State' }, ...['Sessions', 'Rate'].map(text => ({ tag: 'th', look: 'number', content: text })),
  { tag: 'th', look: 'history', content: 'Rate over time' }, { tag: 'th', content: 'Errors' }, { tag: 'th', look: 'number total', content: 'Total' }] }];

export function frontendRows(tables) {
  return Object.values(tables.traffic ?? {}).filter(row => row.type === 'frontend').map(row => {
    const everywhere = row.closed?.split(' ').length === Object.keys(tables.nodes ?? {}).length;
    return {
      key: row.name,
      problem: Boolean(row.closed),
      text: row.name,
      cells: [
        subject('frontend', row.name),
        row.closed ? html`<span class="state ${everywhere ? 'down' : 'drain'}">${everywhere ? 'closed' : `closed on ${row.closed}`}</span>` : html`<span class="state up">open</span>`,
        { look: 'number', content: short(row.sessions) },
        { look: 'number', content: `${short(row.rate)}/s` },
        { look: 'history', content: rates(row) },
        failures(row),
        { look: 'number total', content: short(row.total) },
      ],
    };
  });
}

// Renders the traffic summary that is shown next to a backend's name.
export function backendTraffic(row) {
  if (!row) return '';
  return html`<small>${count(row.sessions, 'session')}${row.waiting ? html`, <span class="bad">${short(row.waiting)} waiting</span>` : ''}</small>
    <span class="traffic"><small>Rate</small> ${short(row.rate)}/s ${rates(row)}</span> <span class="traffic"><small>Latency</small> ${row.latencyMs ? `${row.latencyMs} ms` : '< 1 ms'} ${latencies(row)}</span> ${failures(row)}`;
}
