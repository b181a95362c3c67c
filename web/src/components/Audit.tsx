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
    groups: {
        result: string;
        title: string;
        advice: string;
        pages: { url: string; text: string }[];
    }[];
}

const POLL_MS = 10_000;
const LEAKS = ["refused", "personalized"];

/**
 * Polls the results of the checks against the origin, for one site or for all sites if `site` is
 * empty. In a list of several sites, those without any results are left out.
 */
export function useAudits(site: string): SiteAudit[] {
    const { data } = useResource(`/admin/audit?${new URLSearchParams({ site })}`, POLL_MS);
    const sites = (data as { sites: SiteAudit[] } | null)?.sites ?? [];
    return sites.filter(
        (each) => sites.length === 1 || each.observing || each.checked + each.groups.length > 0,
    );
}

/** Shows how the cached responses of each site compare with its origin's responses. */
export function Audits({ audits, showsNames }: { audits: SiteAudit[]; showsNames: boolean }) {
    return audits.map((each) => (
        <section key={each.site} className="panel audit">
            <h2>
                {each.observing ? "What caching would do" : "Checks against the origin"}
                {showsNames ? `: ${siteName(each.site)}` : ""}
            </h2>
            <div>
                {each.summary.map((sentence) => (
                    <p key={sentence}>{sentence}</p>
                ))}
            </div>
            {each.groups.map(({ result, title, advice, pages }) => (
                <details key={result} open={LEAKS.includes(result)}>
                    <summary className={LEAKS.includes(result) ? "warn" : undefined}>
                        {title} ({pages.length})
                    </summary>
                    <p className="soft">{advice}</p>
                    <ul>
                        {pages.map(({ url, text }) => (
                            <li key={url}>
                                <Link href={linkTo("/explain", explainQuery(url))}>{url}</Link>
                                <span className="soft">{text}</span>
                            </li>
                        ))}
                    </ul>
                </details>
            ))}
        </section>
    ));
}
