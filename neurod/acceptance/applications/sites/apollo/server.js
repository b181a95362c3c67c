// An Apollo Server with default settings. The field `count` says how often it has been resolved for a name.
import { ApolloServer } from "@apollo/server";
import { startStandaloneServer } from "@apollo/server/standalone";

const counts = new Map();

function count(_parent, { name }, _context, info) {
  info.cacheControl.setCacheHint({ maxAge: 600 });
  counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts.get(name);
}

const server = new ApolloServer({ typeDefs: "type Query { count(name: String): Int }", resolvers: { Query: { count } } });
await startStandaloneServer(server, { listen: { host: "127.0.0.1", port: Number(process.argv[2]) } });
