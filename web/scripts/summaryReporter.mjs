import { relative } from "node:path";

/**
 * Reports the unit tests as Surefire reports those of the Java modules. A green run prints one line.
 * A failure prints the compared values, and the command that repeats it from the repository's root.
 */
export default class SummaryReporter {
    onInit(vitest) {
        this.logger = vitest.logger;
    }

    onTestRunEnd(modules, unhandledErrors) {
        const tests = modules.flatMap((module) => [...module.children.allTests()]);
        const failed = tests.filter((test) => test.result().state === "failed");
        const skipped = tests.filter((test) => test.result().state === "skipped");
        // A file that cannot be loaded, or a hook that throws, has errors outside of any test.
        const broken = modules
            .flatMap((module) => [module, ...module.children.allSuites()])
            .filter((suite) => suite.errors().length > 0);

        for (const test of failed) this.#print(test.result().errors, test);
        for (const suite of broken) this.#print(suite.errors(), suite);
        for (const error of unhandledErrors) this.logger.printError(error);
        const errors = broken.length + unhandledErrors.length;
        this.logger.log(
            `Tests run: ${tests.length}, Failures: ${failed.length}, Errors: ${errors}, Skipped: ${skipped.length}`,
        );
    }

    #print(errors, task) {
        const file = relative(".", (task.module ?? task).moduleId);
        // The filter is a regular expression inside single quotes, where a dot is always safe.
        const filter =
            task.type === "module" ? "" : ` -t '${task.name.replace(/[^\w ,:-]/g, ".")}'`;
        this.logger.error(`FAILED ${file} ${task.fullName ?? ""}`);
        for (const error of errors) this.logger.printError(error, { project: task.project });
        this.logger.error(`Repeat it with: npm --prefix web test -- ${file}${filter}\n`);
    }
}
