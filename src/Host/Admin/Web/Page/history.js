// Shows the past: a strip of availability for each site, service and frontend, and the incidents behind it.
import { html, subject } from './html.js';
import { table } from './orders.js';
import { exact } from './time.js';

const barWords = { u: 'up', w: 'warning', d: 'outage', o: 'no node ran', '-': 'no data' };
const kindLooks = { outage: 'down', warning: 'going', crash: 'going', failover: 'drain', edit: 'drain' };
const maxListed = 200;

export const past = { period: 'day', strips: {}, incidents: [], silences: {} };

export async function loadHistory() {
  const { period } = past;
  const { rows } = await table('history.json', { period });
  if (period === past.period) Object.assign(past, rows[0]);
}

const minute = at => exact(at).slice(0, 16);
const periodText = () => past.period === 'day' ? '24 hours' : '30 days';

export const stripHead = () => ({ tag: 'th', look: 'uptime', content: `Last ${periodText()}` });

// Neighbouring bars of one kind are one dashed line, so that hundreds of sites stay cheap.
function strip(name) {
  const { bars, percent } = past.strips[name] ?? {};
  if (!bars) return '';
  const lines = [...bars.matchAll(/(.)\1*/g)].map(({ 0: run, 1: kind, index }) => html`<path class="bar-${kind}" d="M${index},1h${run.length}">
    <title>${minute(past.start + index * past.step)} to ${minute(past.start + (index + run.length) * past.step)}: ${barWords[kind]}</title></path>`);
  return html`<span class="strip"><svg viewBox="0 0 ${bars.length} 2" preserveAspectRatio="none" role="img" aria-label="Availability of ${name}">${lines}</svg>
    <small>${percent === null ? '–' : `${percent} %`}</small></span>`;
}

export const stripCell = name => ({ look: 'uptime', content: past.strips[name] ? subject('incidents', name, strip(name)) : '' });

export const silenceTag = name => Object.hasOwn(past.silences, name) ? html` <span class="tag">silenced</span>` : '';

export const silenceFindings = () => Object.entries(past.silences)
  .map(([name, until]) => ({ level: 1, text: `${name ? `alerts about ${name}` : 'all alerts'} are silenced until ${minute(until)}` }));

const incidentText = row => html`<span class="state ${kindLooks[row.kind]}">${row.kind}</span> <b>${row.duration}</b>
  <span class="when">${exact(Date.parse(row.start)).slice(0, 19)}</span><br>${row.cause}`;

export const incidentRows = () => past.incidents.toReversed().map(row => ({
  key: `${row.start} ${row.cause}`,
  tag: 'li',
  text: `${row.kind} ${row.cause} ${row.affected}`,
  cells: [{ tag: 'div', content: incidentText(row) }],
}));

export const loadIncidents = name => table('incidents.json', { name, since: new Date(past.start).toISOString() });

export function incidentContent(name, loaded) {
  if (!loaded) return ['…'];
  const { rows, problem } = loaded;
  return [
    strip(name),
    html`<h3>Incidents of the last ${periodText()}</h3><p>${problem ?? (rows.length ? '' : 'None.')}</p>
      <ul class="incidents">${rows.slice(-maxListed).reverse().map(row => html`<li>${incidentText(row)}</li>`)}</ul>`,
    html`<p class="quiet">Times are local. <code>haactors incidents ${name}</code> lists all of the last 90 days.</p>`,
  ];
}
