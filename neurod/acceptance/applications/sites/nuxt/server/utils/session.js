const options = { name: "session", password: process.env.SESSION, cookie: { secure: false } };

export const openSession = (event) => useSession(event, options);

// Opening a session sets its cookie, which guests do not need.
export const currentUser = async (event) => getCookie(event, options.name) && (await openSession(event)).data.user;
