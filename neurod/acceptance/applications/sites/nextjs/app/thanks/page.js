export default async function Thanks({ searchParams }) {
  return <p>We have received {(await searchParams).for}.</p>;
}
