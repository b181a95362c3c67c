import { hash } from "node:crypto";
import { redirect } from "next/navigation";

async function upload(form) {
  "use server";
  redirect(`/thanks?for=${hash("sha256", Buffer.from(await form.get("image").arrayBuffer()))}`);
}

export default function Upload() {
  return <form action={upload}><input name="image" type="file" /><button>Upload</button></form>;
}
