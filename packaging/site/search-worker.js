// Turns a reader's words into a query for DocFX's search worker. DocFX passes them on as Lunr's query syntax, so "--wait" is a syntax error.
// It also requires every word, so a query finds nothing if it has a word that Lunr does not index, as in "drain a node".
import './docfx-search-worker.js';

const handle = self.onmessage;
const reply = self.postMessage.bind(self);
const commonWords = new Set(`a about after all also an and any are as at be because been but by can cannot could did do does every for from get
    got has have how i if in into is it its least let may most must my no not of off on only or other our own should since so some than that the
    their then there these this to too was we were what when where which while who why will with would you your`.split(/\s+/));

self.onmessage = event => {
    if (!event.data.q)
        return handle(event);

    const terms = event.data.q.toLowerCase().split(/[\s\-.()]+/)
        .map(word => word.replace(/^\W+|\W+$/g, ''))
        .filter(word => word && !commonWords.has(word))
        .map(word => `+${word.replace(/[:^~+\\]/g, '\\$&')}`);
    if (terms.length === 0)
        return reply({ e: 'query-ready', d: [] });
    handle({ data: { q: terms.join(' ') } });
};
