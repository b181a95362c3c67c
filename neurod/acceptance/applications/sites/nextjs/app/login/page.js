import { cookies } from "next/headers";
import { redirect } from "next/navigation";

export const dynamic = "force-dynamic";

async function signIn(form) {
  "use server";
  if (form.get("password") === process.env.PASSWORD) {
    (await cookies()).set("member", process.env.SESSION, { httpOnly: true });
    redirect("/account");
  }
}

export default function Login() {
  return <form action={signIn}><input name="password" type="password" /></form>;
}
