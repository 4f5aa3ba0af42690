const maxResults = 50;
// The bonuses for words that are adjacent as in the query, that are within one paragraph, and that are within one title.
const pairBonus = 0.3, passageBonus = 0.2, titleBonus = 0.25;
// Each further section of a page counts this much less, so that one page does not fill the first results.
const repeatFactor = 0.85;

const sum = numbers => numbers.reduce((total, number) => total + number, 0);
const byScore = (a, b) => b.score - a.score;

/** Returns the sections that match any word of a parsed query, the best first, in the form that DocFX displays. */
export function rank(query, index) {
    const hits = index.entries.flatMap(entry => evaluate(entry, query)).sort(byScore);
    const factors = new Map();
    for (const hit of hits) {
        const factor = factors.get(hit.section.page) ?? 1;
        hit.score *= factor;
        factors.set(hit.section.page, factor * repeatFactor);
    }
    return hits.sort(byScore).slice(0, maxResults).map(({ section, passage }) => ({
        href: section.href,
        title: section.heading === section.page ? section.page : `${section.heading} – ${section.page}`,
        summary: section.passages.slice(passage).join(' ').slice(0, 500),
    }));
}

function evaluate(entry, { words, pairs }) {
    const scoreOf = match => match.value * (match.strengths.get(entry) ?? 0);
    const scoreWords = score => words.map(matches => Math.max(0, ...matches.map(score)));
    const scores = scoreWords(scoreOf);
    if (sum(scores) === 0)
        return [];

    const scoreText = text => sum(scoreWords(match => match.isIn(text) ? match.value : 0));
    const passages = entry.passages.map(scoreText);
    const best = Math.max(...passages);
    const title = Math.max(...entry.titles.map(scoreText));
    const relevance = sum(scores) + pairBonus * sum(pairs.map(scoreOf)) + passageBonus * best + titleBonus * title;
    const values = scoreWords(match => match.value);
    const coverage = sum(values.filter((_, word) => scores[word] > 0)) / sum(values);
    return [{ section: entry.section, passage: passages.indexOf(best), score: relevance * (1 + coverage) * entry.section.weight }];
}
