// Holds the cluster state as the serving node sees it, and keeps it up to date from that node's server-sent events.
import { setClock } from './time.js';

const silence = 15000;          // the node says something every 5 s
const again = 3000;
const glance = 60000;           // between two looks of a tab that nobody sees: browsers open six connections to a host, for all tabs together
const mostEvents = 500;

export const state = { node: '', user: '', token: '', problem: '', tables: {}, events: [] };

let source;
let connected = 0;
let heard = Date.now();
let tell = () => {};

export function follow(changed) {
  tell = changed;
  connect();
  setInterval(watch, 1000);
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden && !source) connect();
  });
}

// Returns the milliseconds since the last message from the node if it has been silent for too long, and 0 otherwise.
export function silentFor() {
  const quiet = Date.now() - heard;
  return source && Date.now() - connected > again && quiet > silence ? quiet : 0;
}

function connect() {
  source?.close();
  connected = Date.now();
  source = new EventSource('live');
  source.addEventListener('hello', event => Object.assign(state, JSON.parse(event.data)));
  source.addEventListener('whole', event => { state.tables = {}; merge(event); });
  source.addEventListener('changes', merge);
}

function watch() {
  const now = Date.now();
  if (!source) {
    if (now - heard > glance) connect();
  } else if (document.hidden && heard > connected) {
    source.close();
    source = undefined;
  } else if (now - connected > again && source.readyState === EventSource.CLOSED || now - Math.max(heard, connected) > silence) {
    connect();
  }

  if (silentFor()) tell();
}

function merge(event) {
  const news = JSON.parse(event.data);
  heard = Date.now();
  setClock(news.now);
  if (news.problem !== undefined) state.problem = news.problem;
  for (const [name, { set = {}, gone = [] } = {}] of Object.entries(news).filter(([, table]) => table?.set)) {
    const table = state.tables[name] ??= {};
    for (const [key, columns] of Object.entries(set)) table[key] = { ...table[key], ...columns };
    for (const key of gone) delete table[key];
  }

  if (news.events) remember(news.events);
  tell();
}

// Adds events to the list and skips duplicates, because a restarted node sends earlier events again.
function remember(events) {
  const id = event => `${event.time} ${event.node} ${event.subject} ${event.text}`;
  const known = new Set(state.events.map(id));
  state.events = [...state.events, ...events.filter(event => !known.has(id(event)))]
    .sort((a, b) => a.time < b.time ? -1 : a.time > b.time ? 1 : 0)
    .slice(-mostEvents);
}
