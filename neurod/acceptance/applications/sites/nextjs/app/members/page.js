export default function Members() {
  return <p>Our only member is Marguerite.</p>;
}
