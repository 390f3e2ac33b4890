// Ranks the results of a search: a word in a heading counts more than one in the text, and guides
// come before the internals, the references and the pages about the project. The long generated
// lists have a heading for nearly any word, so they come last.
var Scorer = {
  title: 15,
  partialTitle: 7,
  term: 5,
  partialTerm: 2,
  score: ([page, , , , score]) =>
    score +
    (/^docs\/(trading|feeds|operations|programming|troubleshooting|fairness)/.test(page) ? 2 : 0) -
    (/^docs\/reference\/(cli|limits|metrics|routes|sdk)/.test(page) ? 2 : 0),
};
