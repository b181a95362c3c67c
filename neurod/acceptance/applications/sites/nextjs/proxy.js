import { NextResponse } from "next/server";

export const config = { matcher: ["/members", "/account", "/upload", "/edit"] };

export function proxy(request) {
  const isSignedIn = request.cookies.get("member")?.value === process.env.SESSION;
  return isSignedIn ? NextResponse.next() : NextResponse.redirect(new URL("/login", request.url));
}
