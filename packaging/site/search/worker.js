// Replaces DocFX's search worker, and answers the same messages. That one has no synonyms, phrases or scores to build on.
import { SectionIndex } from './section-index.js';
import { parseQuery, parseSynonyms } from './query.js';
import { rank } from './ranking.js';

const download = async path => (await fetch(new URL(path, import.meta.url))).text();
let index, synonyms;

self.onmessage = async ({ data }) => {
    if (data.init) {
        index = new SectionIndex(JSON.parse(await download('../../index.json')));
        synonyms = parseSynonyms(await download('synonyms.txt'));
        self.postMessage({ e: 'index-ready' });
    } else {
        // DocFX puts a plus sign before each word.
        const query = parseQuery(data.q.replaceAll('+', ''), index, synonyms);
        self.postMessage({ e: 'query-ready', d: rank(query, index) });
    }
};
