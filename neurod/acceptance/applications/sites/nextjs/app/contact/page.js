import { redirect } from "next/navigation";

async function send(form) {
  "use server";
  redirect(`/thanks?for=${encodeURIComponent(form.get("message"))}`);
}

export default function Contact() {
  return <form action={send}><input name="message" /></form>;
}
