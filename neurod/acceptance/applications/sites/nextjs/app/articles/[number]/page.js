import { query } from "../../../database.js";

// With an empty list, Next.js renders each article on its first visit and then keeps it.
export const generateStaticParams = () => [];

export default async function Article({ params }) {
  const [{ title, html }] = await query("SELECT title, html FROM articles WHERE number = ?", (await params).number);
  return <article><h1>{title}</h1><div dangerouslySetInnerHTML={{ __html: html }} /></article>;
}
