import { siteName } from "../domain/siteTraffic";
import { explainQuery } from "../screens/screens";
import { useResource } from "../store/hooks";
import { linkTo } from "../store/location";
import { Link } from "./Link";

/** One site's entry in the response from `GET /admin/audit`. */
interface SiteAudit {
    site: string;
    observing: boolean;
    checked: number;
    summary: string[];
    groups: { title: string; advice: string; pages: { url: string; text: string }[] }[];
}

const POLL_MS = 10_000;

/**
 * Shows how cached responses compare with the origin, for one site or for all sites if `site` is
 * empty. In a list of several sites, those without any results are left out.
 */
export function Audit({ site }: { site: string }) {
    const { data } = useResource(`/admin/audit?${new URLSearchParams({ site })}`, POLL_MS);
    const sites = (data as { sites: SiteAudit[] } | null)?.sites ?? [];
    const isOnly = sites.length === 1;
    return sites
        .filter((each) => isOnly || each.observing || each.checked + each.groups.length > 0)
        .map((each) => (
            <section key={each.site} className="audit">
                <h2>Checks against the origin{isOnly ? "" : `: ${siteName(each.site)}`}</h2>
                <p>{each.summary.join(" ")}</p>
                {each.groups.map(({ title, advice, pages }, index) => (
                    <details key={title} open={index === 0}>
                        <summary>{title}</summary>
                        <p className="soft">{advice}</p>
                        {pages.map(({ url, text }) => (
                            <p key={url}>
                                <Link href={linkTo("/explain", explainQuery(url))}>{url}</Link> (
                                {text})
                            </p>
                        ))}
                    </details>
                ))}
            </section>
        ));
}
