// Grammars for highlight.js. It has none for HOCON, and its shell grammars colour only built-in commands and know no prompt such as "lb1#".
const comment = { scope: 'comment', match: /(?<!\S)(#|\/\/).*/ };
const string = { scope: 'string', match: /"(\\.|[^"\\\n])*"/ };

const hocon = {
    contains: [
        comment,
        { scope: 'string', begin: /"""/, end: /"{3,}/ },
        { scope: 'variable', match: /\$\{[^}]*\}/ },
        { scope: 'keyword', match: /\binclude(?= )/ },
        { scope: 'attr', match: /([\w.-]|"[^"\n]*")+(?= *(\+?=|\{))/ },
        string,
        { scope: 'number', match: /(on|off|true|false|yes|no|null|\d[\w./]*)(?![\w./-])/ },
        { scope: 'string', match: /[\w./-]+/ },
    ],
};

const program = { scope: 'keyword', match: /(?<=(^|[$#|&;] ) *)[a-z.][\w./-]*(?= |$)/ };
const command = [comment, string, { scope: 'string', match: /'[^'\n]*'/ }, { scope: 'attr', match: /(?<= )--?[a-zA-Z][\w.-]*/ }, program];
const session = { contains: [{ begin: /^(\w*\$|\w+#) /, beginScope: 'meta', end: /(?<!\\)$/, contains: command }] };

export function registerLanguages(hljs) {
    for (const [name, grammar] of Object.entries({ hocon, sh: { contains: command }, console: session, text: session }))
        hljs.registerLanguage(name, () => structuredClone(grammar));
    // The candidates for a block that names no language.
    hljs.configure({ languages: ['console', 'sh'] });
}
