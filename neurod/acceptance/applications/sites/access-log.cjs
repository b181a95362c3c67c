// Adds an access log to a Node.js server, in the format that the suite expects.
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");

subscribe("http.server.request.start", ({ request, response }) => {
  const line = `${request.method} ${request.url} HTTP/${request.httpVersion}`;
  let bytes = 0;
  for (const name of ["write", "end"]) {
    const send = response[name].bind(response);
    response[name] = (chunk, ...rest) => {
      if (chunk && typeof chunk !== "function") bytes += Buffer.byteLength(chunk);
      return send(chunk, ...rest);
    };
  }
  response.on("close", () => appendFileSync(process.env.ACCESS_LOG, `${line} ${response.statusCode} ${bytes}\n`));
});
