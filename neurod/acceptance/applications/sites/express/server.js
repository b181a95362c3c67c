// A small blog that gives every visitor a session, and keeps the token for its forms in that session.
import { randomUUID } from "node:crypto";
import express from "express";
import session from "express-session";

const posts = new Map(["1", "2", "3", "4"].map((id) => [id, "First edition"]));
const app = express();

function render(request, content) {
  const { user } = request.session;
  const links = [...posts.keys()].map((id) => `<a href="/posts/${id}">Post ${id}</a>`).join(" ");
  const account = user ? form(request, "/logout", user, "Sign out") : '<a href="/login">Sign in</a>';
  return `<!doctype html><title>Blog</title><link rel="stylesheet" href="/style.css">
    <nav>${links} ${account}</nav><main>${content}</main>`;
}

function form(request, action, fields, button) {
  request.session.token ??= randomUUID();
  return `<form method="post" action="${action}"><input type="hidden" name="token" value="${request.session.token}">
    ${fields} <button>${button}</button></form>`;
}

app.use(express.static("public"));
app.use(express.urlencoded());
app.use(session({ secret: randomUUID(), resave: false, saveUninitialized: true }));
app.post("/*path", (request, response, next) => {
  const { token } = request.session;
  return token && request.body?.token === token ? next() : response.sendStatus(403);
});

app.get("/", (request, response) => response.send(render(request, [...posts.values()].join("<hr>"))));

app.get("/posts/:id", (request, response) => {
  const { id } = request.params;
  if (!posts.has(id)) return response.sendStatus(404);
  const editor = request.session.user ? form(request, `/posts/${id}`, '<input name="text">', "Save") : "";
  response.send(render(request, `<p>${posts.get(id)}</p>${editor}`));
});

app.post("/posts/:id", (request, response) => {
  if (!request.session.user) return response.sendStatus(403);
  posts.set(request.params.id, request.body.text);
  response.redirect(request.path);
});

app.get("/login", (request, response) => {
  const fields = '<input name="user"><input name="password" type="password">';
  response.send(render(request, form(request, "/login", fields, "Continue")));
});

app.post("/login", (request, response) => {
  if (request.body.password !== process.env.PASSWORD) return response.sendStatus(401);
  request.session.user = request.body.user;
  response.redirect("/");
});

app.post("/logout", (request, response) => request.session.destroy(() => response.redirect("/")));

app.listen(process.env.PORT, process.env.HOST);
