export default function About() {
  return <p>{`About the ${process.env.RELEASE} edition`}</p>;
}
