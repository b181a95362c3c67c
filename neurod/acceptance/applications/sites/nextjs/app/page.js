export default function Home() {
  return <h1>{`${process.env.RELEASE} edition`}</h1>;
}
