import { bytes, NO_DATA } from "../domain/format";
import { shortOrigin } from "../domain/routes";
import {
    certificateOf,
    type Host,
    type Site,
    siteName,
    withoutCertificate,
} from "../domain/siteTraffic";
import { useCanModify, useDisplayedTime } from "../store/hooks";
import { CachedPages } from "./CachedPages";
import { handOverFocus } from "./focus";
import { Link } from "./Link";
import { SavedBytes } from "./SavedBytes";
import { SiteCharts } from "./SiteCharts";

interface SiteCardProps {
    site: Site;
    /** The link to the site's own page, or null if the card is on that page. */
    href: string | null;
    /** The time that the figures cover, such as "hour". */
    period: string;
    onPurge: () => void;
    onChange: () => void;
    onRemove: () => void;
}

/** Shows a site's application, origins and certificate, its traffic, and its actions. */
export function SiteCard({ site, href, period, onPurge, onChange, onRemove }: SiteCardProps) {
    const canPurge = useCanModify("purge");
    const canModify = useCanModify();
    const name = siteName(site.site);
    const origins = new Set(site.hosts.flatMap((host) => host.origins.map(shortOrigin)));
    // A site that is opened on localhost over plain HTTP does not use its certificate.
    const isLocal = site.hosts.every(({ url }) => url.startsWith("http://localhost"));
    const application = site.hosts[0]?.application;
    return (
        <section
            className={`panel site-card${href === null ? " large" : ""}`}
            aria-label={name}
            ref={handOverFocus}
        >
            <header>
                {href === null ? null : (
                    <h2>
                        <Link href={href}>{name}</Link>
                    </h2>
                )}
                <p>
                    {application ? (
                        <span>
                            Application <b title={application.summary}>{application.name}</b>
                        </span>
                    ) : null}
                    {origins.size === 0 ? null : (
                        <span>
                            Origin <b>{[...origins].join(", ")}</b>
                        </span>
                    )}
                    {isLocal ? null : (
                        <span>
                            Certificate{" "}
                            <b>
                                <Certificate site={site} />
                            </b>
                        </span>
                    )}
                    <span title={`All response bodies in the last ${period}, cached or not`}>
                        Sent <b>{bytes(site.bytes)}</b>
                    </span>
                </p>
                {canPurge ? (
                    <div className="buttons">
                        <button type="button" onClick={onPurge}>
                            Purge…
                        </button>
                        {/* Routes that belong to no site are reported as a site without hosts. */}
                        {site.hosts.length === 0 || !canModify ? null : (
                            <>
                                <button type="button" onClick={onChange}>
                                    Change…
                                </button>
                                <button type="button" onClick={onRemove}>
                                    Remove…
                                </button>
                            </>
                        )}
                    </div>
                ) : null}
            </header>
            <MissingCertificate hosts={site.hosts} />
            <CachedPages site={site} period={period} />
            <SavedBytes site={site} period={period} />
            <SiteCharts history={site.history} />
            {application && href === null ? <p className="soft">{application.summary}</p> : null}
        </section>
    );
}

/** Describes the state of the site's most urgent certificate. */
export function Certificate({ site }: { site: Site }) {
    const certificate = certificateOf(site.hosts, useDisplayedTime());
    if (certificate === null) return NO_DATA;
    return (
        <span className={certificate.tone} title={certificate.detail}>
            {certificate.text}
        </span>
    );
}

/** Shows the cause and the next step for the first of the hosts that lacks a certificate. */
export function MissingCertificate({ hosts }: { hosts: readonly Host[] }) {
    const host = withoutCertificate(hosts);
    if (!host?.missing_certificate) return null;
    return (
        <div className="notice" data-testid="certificate">
            <strong>{siteName(host.host)} has no certificate that browsers trust</strong>
            <p>{host.missing_certificate.cause}</p>
            <p className="soft">{host.missing_certificate.next_step}</p>
        </div>
    );
}
