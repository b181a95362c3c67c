import Link from "next/link";
import { query } from "../../database.js";

export const dynamic = "force-dynamic";

export default async function Articles() {
  const articles = await query("SELECT number, title FROM articles ORDER BY number LIMIT 5");
  return articles.map(({ number, title }) => <p key={number}><Link href={`/articles/${number}`}>{title}</Link></p>);
}
