// Fills the database with the articles of the ordinary day.
import { readFileSync } from "node:fs";
import { query } from "./database.js";

await query("CREATE TABLE articles (number INT PRIMARY KEY, title TEXT, html TEXT)");
for (const [index, html] of JSON.parse(readFileSync(`${process.env.DATA}/articles.json`)).entries()) {
  await query("INSERT INTO articles VALUES (?, ?, ?)", index + 1, `Article ${index + 1}`, html);
}
