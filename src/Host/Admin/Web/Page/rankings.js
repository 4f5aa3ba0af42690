// The dialog contents that rank the paths and clients of one site, or of all.
import { html } from './html.js';
import { table } from './orders.js';
import { short } from './traffic.js';

const rankings = [
  ['Busiest paths', 'paths', 'requests'],
  ['Slowest paths', 'paths', 'latency'],
  ['Most failing paths', 'paths', 'errors'],
  ['Busiest clients', 'clients', 'requests'],
  ['Most failing clients', 'clients', 'errors'],
];

export const loadRankings = (site = '') => Promise.all(rankings.map(async ([title, kind, by]) =>
  ({ title, kind, by, site, ...await table(`${kind}.json`, { site, by, count: 10 }) })));

export function rankingContent(loaded) {
  if (!loaded) return ['…'];
  const problem = loaded.find(ranking => ranking.problem)?.problem;
  if (problem) return [html`<h3>Paths and clients</h3><p class="quiet">${problem}</p>`];
  return [
    html`<h3>The last five minutes, on all nodes</h3><p class="bad">${loaded.find(ranking => ranking.warning)?.warning}</p>`,
    ...loaded.map(({ title, kind, by, site, rows }) => html`<table class="ranking ${kind} by-${by}">
      <thead><tr><th>${title}</th>${['Requests', 'Errors', 'Rejected', 'Average'].map(text => html`<th class="number">${text}</th>`)}</tr></thead>
      <tbody>${rows.length ? rows.map(row => rankingRow(row, site)) : html`<tr><td colspan="5" class="quiet">None.</td></tr>`}</tbody></table>`),
  ];
}

const origin = row => row.country || row.asn ? html` <span class="quiet">${`${row.country} ${row.asn}`.trim()}</span>` : '';

const rankingRow = (row, site) => html`<tr><th scope="row">${site ? '' : html`<span class="quiet">${row.site}</span>`}${row.path ?? row.client}${origin(row)}</th>
  <td class="number">${short(row.requests)}</td><td class="number ${row.errors ? 'bad' : ''}">${short(row.errors)}</td>
  <td class="number">${short(row.rejected)}</td><td class="number" title="at most ${row.maxMs} ms">${row.averageMs} ms</td></tr>`;
