const lifetime = (source, value) => ({ source, headers: [{ key: "Cache-Control", value }] });

export default {
  distDir: `releases/${process.env.RELEASE}`,
  headers: () => [lifetime("/articles", "s-maxage=3600"), lifetime("/media/:file", "public, max-age=86400")],
};
