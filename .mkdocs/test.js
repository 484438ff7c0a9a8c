// Tests a built site: its search, and the highlighting of herd code.
//
//   node .mkdocs/test.js build/site             Run the tests
//   node .mkdocs/test.js build/site QUERY…      Print the first hits for each query
//
// The searches run in the site's own worker, which is that of Material 8 on Debian 12, and of Material 9 on Debian 13.
"use strict";
const fs = require("fs");
const path = require("path");
const vm = require("vm");

const FIRST_HITS = 3;
const MESSAGE = { setup: 0, query: 2 }; // Material's SearchMessageType

const [site, ...queries] = process.argv.slice(2);
const read = (file) => fs.readFileSync(path.join(site, file), "utf8");
const index = JSON.parse(read("search/search_index.json"));

// Starts the worker as a page does. Returns a function from a query to its hits, each a page with its best section.
async function startSearch() {
  const config = JSON.parse(read("index.html").match(/<script id="__config"[^>]*>(.*?)<\/script>/s)[1]);
  let receive, reply;
  globalThis.self = globalThis;
  globalThis.addEventListener = (_, listener) => (receive = listener);
  globalThis.postMessage = (message) => reply(message.data);
  vm.runInThisContext(read(config.search));
  const send = (type, data) =>
    new Promise((resolve) => {
      reply = resolve;
      receive({ data: { type, data } });
    });

  // Material 8 takes the stages of lunr from the page, and Material 9 from the index.
  const pipeline = config.translations["search.config.pipeline"]?.split(/\s*,\s*/);
  await send(MESSAGE.setup, { ...index, options: { pipeline } });

  return async (query) => {
    const { items } = await send(MESSAGE.query, query);
    return items.map((matches) => ({
      page: matches[0].location.split("#")[0],
      section: matches.find((match) => match.location.includes("#"))?.location,
    }));
  };
}

const describe = (hits) => hits.map((hit) => hit.section ?? hit.page).join(", ");

// Each of these generators yields the name of a test, and its error or null.
async function* testQuestions(search) {
  const lines = fs.readFileSync(path.join(__dirname, "questions.txt"), "utf8").split("\n");
  for (const line of lines.filter((line) => line && !line.startsWith("#"))) {
    const [question, answer] = line.split(/ {2,}/);
    const hits = (await search(question)).slice(0, FIRST_HITS);
    if (!hits.some((hit) => hit.page === answer || hit.section === answer)) {
      yield [question, `expected ${answer}, but the first hits are ${describe(hits)}`];
    } else if (hits.some((hit) => hit.page.startsWith("diagnostics/HERD"))) {
      yield [question, `a diagnostic is among the first hits: ${describe(hits)}`];
    } else {
      yield [question, null];
    }
  }
}

async function* testCodes(search) {
  const codes = fs.readdirSync(path.join(site, "diagnostics")).filter((name) => name.startsWith("HERD"));
  const missed = [];
  for (const code of codes) {
    const [first] = await search(code);
    if (first?.page !== `diagnostics/${code}/`) {
      missed.push(code);
    }
  }
  yield ["codes", missed.length ? `the first hit is not the page of ${missed.join(", ")}` : null];
}

// MkDocs falls back to plain text, without a warning, if it cannot load the lexer.
function* testHighlighting() {
  const isHighlighted = read("index.html").includes('<span class="kd">service</span>');
  yield ["highlighting", isHighlighted ? null : "the herd code of the home page has no colors"];
}

async function main() {
  const search = await startSearch();
  if (queries.length) {
    for (const query of queries) {
      console.log(`${query}: ${describe((await search(query)).slice(0, FIRST_HITS))}`);
    }
    return;
  }
  let passed = 0;
  let failed = 0;
  for (const tests of [testQuestions(search), testCodes(search), testHighlighting()]) {
    for await (const [name, error] of tests) {
      if (error) {
        console.log(`FAILED ${name}: ${error}`);
        failed++;
      } else {
        passed++;
      }
    }
  }
  console.log(`${passed} passed, ${failed} failed, 0 skipped`);
  process.exitCode = failed ? 1 : 0;
}

main();
