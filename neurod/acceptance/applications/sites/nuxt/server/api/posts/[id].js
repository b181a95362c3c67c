const edits = new Map();

export default defineEventHandler(async (event) => {
  const id = getRouterParam(event, "id");
  if (event.method === "PUT") {
    if (!(await currentUser(event))) throw createError({ statusCode: 403 });
    edits.set(id, (await readBody(event)).text);
  }
  return { text: edits.get(id) ?? "First edition" };
});
