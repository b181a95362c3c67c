// All browser tests: `npm run e2e [part of a test's name]`.

import "./accessTests.mjs";
import "./actionTests.mjs";
import "./explainTests.mjs";
import "./findingTests.mjs";
import "./linkTests.mjs";
import "./memoryTests.mjs";
import "./pastTests.mjs";
import "./pictureTests.mjs";
import "./replayTests.mjs";
import "./safetyTests.mjs";
import "./siteTests.mjs";
import "./stateTests.mjs";
import "./streamTests.mjs";
import "./timeTests.mjs";
