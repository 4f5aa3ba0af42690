import { toTerms } from './words.js';

// What an occurrence counts in each field, where the text counts 1.
const fieldWeights = { heading: 5, tasks: 3, page: 1.5, links: 1 };
// The constants k1 and b of BM25.
const saturation = 2, lengthEffect = 0.4;

// Each term has its own spaces, so that a phrase is a substring.
const join = terms => terms.map(term => ` ${term} `).join('');
const count = (text, phrase) => text.split(phrase).length - 1;

/** Finds phrases in the sections that index.py lists, and scores them by BM25F. The manual is small enough to scan. */
export class SectionIndex {
    /** The number of occurrences of each term. */
    vocabulary = new Map();

    constructor(sections) {
        this.entries = sections.map(section => {
            const passages = section.passages.map(text => this.#read(text));
            const fields = Object.entries(fieldWeights).map(([name, weight]) => ({ text: this.#read(`${section[name]}`), weight }));
            const titles = [section.heading, ...section.tasks].map(text => join(toTerms(text)));
            return { section, passages, fields, titles, text: passages.join('\n') };
        });
        this.meanLength = this.entries.reduce((sum, entry) => sum + entry.text.length, 0) / this.entries.length;
    }

    /** Returns the phrase's rarity, its strength from 0 to 1 in each entry that has it, and a test for passages. */
    find(terms) {
        const phrase = join(terms);
        const strengths = new Map();
        for (const entry of this.entries) {
            let frequency = count(entry.text, phrase) / (1 - lengthEffect + lengthEffect * entry.text.length / this.meanLength);
            for (const { text, weight } of entry.fields)
                frequency += weight * Math.min(count(text, phrase), 2);
            if (entry.titles.includes(phrase))
                frequency += fieldWeights.heading;
            if (frequency > 0)
                strengths.set(entry, frequency / (frequency + saturation));
        }
        // A word that the manual uses only once or twice is seldom its subject, so the rarity is capped.
        const rarity = Math.log(1 + this.entries.length / (strengths.size + 4));
        return { rarity, strengths, isIn: passage => passage.includes(phrase) };
    }

    #read(text) {
        const terms = toTerms(text);
        for (const term of terms)
            this.vocabulary.set(term, (this.vocabulary.get(term) ?? 0) + 1);
        return join(terms);
    }
}
