import { revalidatePath } from "next/cache";
import { query } from "../../database.js";

export const dynamic = "force-dynamic";

async function save(form) {
  "use server";
  await query("UPDATE articles SET title = ? WHERE number = 1", form.get("title"));
  revalidatePath("/articles/1");
}

export default function Edit() {
  return <form action={save}><input name="title" /></form>;
}
