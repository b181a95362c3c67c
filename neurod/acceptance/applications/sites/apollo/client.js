// Usage: node client.js URL CLIENT. Sends the same query ten times, and prints the last result.
import { createHash } from "node:crypto";
import { ApolloClient, gql, HttpLink, InMemoryCache } from "@apollo/client";
import { PersistedQueryLink } from "@apollo/client/link/persisted-queries";
import { Client, fetchExchange } from "@urql/core";
import axios from "axios";

const [url, name] = process.argv.slice(2);
const query = `query Count { count(name: "${name}") }`;
const sha256 = (text) => createHash("sha256").update(text).digest("hex");
const http = (headers) => new HttpLink({ uri: url, useGETForQueries: true, headers });
const apollo = (link) => new ApolloClient({ link, cache: new InMemoryCache() }).query({ query: gql(query) });
// Apollo Server requires this header from clients that send no Content-Type.
const headers = { "Apollo-Require-Preflight": "true" };

const clients = {
  apollo: () => apollo(http()),
  "signed-in": () => apollo(http({ Authorization: "Bearer secret" })),
  persisted: () => apollo(new PersistedQueryLink({ sha256 }).concat(http())),
  urql: () => new Client({ url, exchanges: [fetchExchange], fetchOptions: { headers } }).query(query).toPromise(),
  axios: async () => (await axios.get(url, { params: { query }, headers })).data,
};

let count;
for (let i = 0; i < 10; i++) {
  count = (await clients[name]()).data.count;
}
console.log(count);
