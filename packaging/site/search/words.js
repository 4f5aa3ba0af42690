// Reduces the manual, the synonyms and queries to the same terms.
const commonWords = new Set(`a about also am an and any are as at be because been being but by can could did do does doing for from get gets
    getting got has have how i if in into is it its me may must my need of on or our please s should so some t than that the their them then
    there these this to using via vs want was way we were what when where which while who why will with would you your`.split(/\s+/));

const endings = [
    [/(..)ie[sd]$/, '$1y'],
    [/(..[^su])s$/, '$1'],
    [/(.{3}[^c])ation$/, '$1ate'],
    [/(.{3})ication$/, '$1icate'],
    [/(.{5})(ment|ally|ly)$/, '$1'],
    [/(.{4}(ct|pt|ss))ion$/, '$1'],
    [/(.{3})ing$|(..[^e])ed$/, '$1$2'],
    [/(.{3})e$/, '$1'],
    [/(..)([bglmnprt])\2$/, '$1$2'],
];
// The exceptions, to which each computed stem is added.
const stems = new Map(Object.entries({
    cors: 'cors', https: 'https', ips: 'ip', keepalived: 'keepalived', configuration: 'configur', installation: 'instal',
}));

function stem(word) {
    if (!stems.has(word))
        stems.set(word, endings.reduce((rest, [ending, replacement]) => rest.replace(ending, replacement), word));
    return stems.get(word);
}

export function toTerms(text) {
    const words = text.toLowerCase().replace(/http[/ ]([123])\b/g, 'http$1').replace(/get\w* started/, 'tutorial')
        .match(/[\p{L}\d]+/gu) ?? [];
    return words.filter(word => !commonWords.has(word)).map(stem);
}

/** True if the words differ by one inserted, missing or replaced letter, or by two swapped ones. */
export function isTypo(typed, word) {
    let same = 0;
    while (same < typed.length && typed[same] === word[same])
        same++;
    const [a, b] = [typed.slice(same), word.slice(same)];
    return a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1) || a[1] + a[0] + a.slice(2) === b;
}
