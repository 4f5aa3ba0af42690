import { isTypo, toTerms } from './words.js';

const maxTerms = 24, maxGuesses = 3;
// What a match is worth, where the reader's own word is worth 1.
const synonymTrust = 0.9, guessTrust = 0.7, fillerTrust = 0.3;
// In this manual, these words say little about a query's subject.
const fillers = new Set(toTerms(`haactors load balancing balancer configure set setup up use enable support example based per not without no
    custom specific multiple make increase work option setting`));

/** Reads synonyms.txt. */
export function parseSynonyms(text) {
    return text.split('\n').filter(line => line.trim() && !line.startsWith('#')).flatMap(line => {
        const [typed, meanings = typed] = line.split('=>').map(list => list.split(',').map(toTerms));
        return typed.map(phrase => ({ phrase, meanings }));
    });
}

/**
 * Returns `words`, which has the alternative matches for each word of the query, and `pairs`, the matches of adjacent words. The search
 * has no operators, so "--wait" is a word like any other.
 */
export function parseQuery(text, index, synonyms) {
    const isKnown = term => index.vocabulary.has(term) || synonyms.some(({ phrase }) => phrase.includes(term));
    const terms = toTerms(text).slice(0, maxTerms).flatMap(term => isKnown(term) ? term : splitCompound(term, index));
    const match = (phrase, trust) => {
        const found = index.find(phrase);
        return { ...found, value: found.rarity * trust };
    };
    const trustOf = phrase => phrase.every(term => fillers.has(term)) ? fillerTrust : 1;
    const matchExactly = phrase => match(phrase, trustOf(phrase));

    const words = terms.map(term => isKnown(term) ? [matchExactly([term])] : guess(term, index).map(word => match([word], guessTrust)));
    // The manual may write two words as one, such as "slowstart".
    const pairs = terms.slice(1).map((term, before) => [terms[before], term]);
    const compounds = pairs.filter(pair => index.vocabulary.has(pair.join('')))
        .map(pair => ({ phrase: pair, meanings: [[pair.join('')]] }));
    for (const { phrase, meanings } of [...synonyms, ...compounds]) {
        const positions = locate(phrase, terms);
        if (positions.length === 0)
            continue;
        const matches = meanings.map(meaning => match(meaning, synonymTrust * trustOf(phrase)));
        for (const position of positions)
            words[position].push(...matches);
    }
    return { words, pairs: pairs.map(matchExactly) };
}

/** Returns where the query has the words of a phrase. They may be in any order, with two other words among them. */
function locate(phrase, terms) {
    const positions = [];
    for (const word of phrase)
        positions.push(terms.findIndex((term, position) => term === word && !positions.includes(position)));
    const isClose = Math.max(...positions) - Math.min(...positions) < phrase.length + 2;
    return isClose && !positions.includes(-1) ? positions : [];
}

/** Turns "healthcheck" into "health check", if the manual has that phrase. */
function splitCompound(term, index) {
    for (let at = 3; at < Math.min(term.length - 1, 16); at++) {
        const parts = [...toTerms(term.slice(0, at)), term.slice(at)];
        if (parts.length === 2 && parts.every(part => index.vocabulary.has(part)) && index.find(parts).strengths.size > 0)
            return parts;
    }
    return [term];
}

/** Returns the most frequent terms of which an unknown one is the beginning or a misspelling. */
function guess(term, index) {
    return [...index.vocabulary]
        .filter(([word]) => word.startsWith(term) || (term.length > 5 && isTypo(term, word)))
        .sort((a, b) => b[1] - a[1]).slice(0, maxGuesses).map(([word]) => word);
}
