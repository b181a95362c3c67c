import node from "@astrojs/node";

export default {
  output: "server",
  adapter: node({ mode: "standalone" }),
  outDir: `releases/${process.env.RELEASE}`,
  security: { allowedDomains: [{ hostname: "localhost" }] },
};
