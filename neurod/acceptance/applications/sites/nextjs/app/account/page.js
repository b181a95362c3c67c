export const dynamic = "force-dynamic";

export default function Account() {
  return <p>You are signed in as Marguerite.</p>;
}
