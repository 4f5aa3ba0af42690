import { registerLanguages } from './languages.js';

// DocFX appends "?q=QUERY" to the link of a search result. That would become part of the fragment that names the section.
function linkResultsToSections() {
    const results = document.getElementById('search-results');
    const repair = () => {
        for (const link of results.querySelectorAll('.item-title a[href*="?q="]')) {
            link.href = link.href.split('?q=')[0];
            link.removeAttribute('target');
        }
    };
    new MutationObserver(repair).observe(results, { subtree: true, childList: true, attributeFilter: ['href'] });

    // The results cover the page, which stays loaded if the section is on it.
    results.addEventListener('click', event => {
        if (event.target.closest('.item-title a')?.pathname === location.pathname)
            document.body.removeAttribute('data-search');
    });
    document.getElementById('search').addEventListener('submit', event => event.preventDefault());
}

export default {
    start: linkResultsToSections,
    configureHljs: registerLanguages,
};
