export default defineEventHandler(async (event) => {
  if (event.method === "POST") {
    const { user, password } = await readBody(event);
    if (password !== process.env.PASSWORD) throw createError({ statusCode: 401 });
    await (await openSession(event)).update({ user });
    return { user };
  }
  if (event.method === "DELETE") {
    await (await openSession(event)).clear();
    return {};
  }
  return { user: await currentUser(event) };
});
