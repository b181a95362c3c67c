import { cookies } from "next/headers";

async function signIn(form) {
  "use server";
  (await cookies()).set("customer", form.get("name"), { httpOnly: true });
}

export default async function Orders() {
  const customer = (await cookies()).get("customer");
  return customer ? <p>{customer.value} has no open orders.</p> : <form action={signIn}><input name="name" /></form>;
}
