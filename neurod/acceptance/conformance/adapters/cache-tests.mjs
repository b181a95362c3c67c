// Runs cache-tests and writes a list of [case, problem] pairs. The suite itself decides whether a case has passed.
import { writeFileSync } from "node:fs";

const [source, url, report] = process.argv.slice(2);
const { default: groups } = await import(`${source}/tests/index.mjs`);
const { runTests, getResults } = await import(`${source}/test-engine/client/runner.mjs`);
const { determineTestResult, resultTypes } = await import(`${source}/test-engine/lib/results.mjs`);

await runTests(groups, false, url);
const results = getResults();

function problem(id) {
  if (determineTestResult(groups, id, results) === resultTypes.pass) return "";
  return results[id] === true ? "a prerequisite case failed" : String(results[id]);
}

// Cases of the kind "check" only record what a cache does, and have no right answer.
const cases = groups.flatMap((group) => group.tests).filter((test) => !test.browser_only && test.kind !== "check");
writeFileSync(report, JSON.stringify(cases.map(({ id, kind }) => [`${kind ?? "required"}/${id}`, problem(id)])));
