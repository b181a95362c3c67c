package io.neurocache.edge.http;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request could carry a credential. Applications invent their own fields and
 * cookies for that, so no list of them is complete: everything counts that reaches the origin and
 * is not known to be harmless. Does not allocate.
 */
public final class Credentials {
    /** What browsers, crawlers, package managers and proxies send on their own. */
    private static final FieldNames HARMLESS_FIELDS =
            FieldNames.of(
                    """
                    Accept Accept-Charset Accept-Encoding Accept-Language Cache-Control Pragma
                    User-Agent Referer Origin Priority From A-IM Max-Forwards Early-Data Alt-Used

                    Sec-Fetch-* Sec-CH-* Sec-GPC Sec-Purpose Sec-Speculation-Tags DNT Purpose
                    X-Purpose X-Moz Upgrade-Insecure-Requests Save-Data Device-Memory Downlink DPR
                    ECT RTT Viewport-Width Width Service-Worker Available-Dictionary Dictionary-ID
                    X-Playback-Session-Id Icy-MetaData

                    Npm-Auth-Type Npm-Command Npm-In-CI Npm-Scope Npm-Session Pacote-* Cache-Store
                    Expires Git-Protocol Docker-Distribution-Api-Version

                    Via CDN-Loop X-Varnish X-Timer X-Request-ID X-Request-Start X-Correlation-ID
                    Traceparent Tracestate Baggage Sentry-Trace B3 X-B3-* X-Amzn-Trace-Id
                    X-Amz-Cf-Id X-Cloud-Trace-Context X-Azure-Ref X-Azure-ClientIP X-Azure-SocketIP
                    X-Azure-RequestChain Akamai-Origin-Hop X-Envoy-Attempt-Count
                    X-Envoy-Expected-Rq-Timeout-Ms X-Envoy-External-Address
                    """);

    /** Cookies of analytics, advertising and consent scripts, and of proxies. No server's own. */
    private static final FieldNames HARMLESS_COOKIES =
            FieldNames.of(
                    """
                    _ga _ga_* _gid _gat _gat_* _gac_* _gcl_* __utm* __gads __gpi __eoi _fbp _fbc
                    _pk_id.* _pk_ses.* _pk_ref.* _hjSession* _clck _clsk _uetsid _uetvid _ym_*
                    _pin_unauth _ttp _tt_enable_cookie _rdt_uuid __hstc __hssc __hssrc hubspotutk
                    ajs_anonymous_id ph_phc_* sbjs_* tk_ai __stripe_mid __stripe_sid
                    OptanonConsent OptanonAlertBoxClosed CookieConsent cookieyes-consent
                    euconsent-v2 __cf_bm _cfuvid cf_clearance
                    """);

    private Credentials() {}

    /** Returns the name of the first field that could be a credential; null if all are harmless. */
    public static @Nullable String find(Fields request) {
        for (int i = 0; i < request.count(); i++) {
            String name = request.name(i);
            boolean isHarmless =
                    name.equalsIgnoreCase("Cookie")
                            ? areHarmless(request.value(i))
                            : HARMLESS_FIELDS.contains(name) || !UpstreamFields.isShared(name);
            if (!isHarmless) {
                return name;
            }
        }
        return null;
    }

    private static boolean areHarmless(String cookies) {
        int end;
        for (int start = 0; start < cookies.length(); start = end + 1) {
            while (start < cookies.length() && cookies.charAt(start) == ' ') {
                start++;
            }
            int equals = -1;
            for (end = start; end < cookies.length() && cookies.charAt(end) != ';'; end++) {
                char c = cookies.charAt(end);
                // Some parsers begin another cookie after white space or a comma.
                if (!Tokens.isVisible(c) || c == ',') {
                    return false;
                }
                equals = equals < 0 && c == '=' ? end : equals;
            }
            if (start < end && (equals < 0 || !HARMLESS_COOKIES.contains(cookies, start, equals))) {
                return false;
            }
        }
        return true;
    }
}
