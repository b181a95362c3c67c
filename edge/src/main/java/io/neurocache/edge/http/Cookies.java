package io.neurocache.edge.http;

import java.util.List;
import java.util.stream.Stream;

/** What can be said about a cookie on any site, from its name and form alone. */
public final class Cookies {
    /**
     * Cookies that are set by analytics and advertising scripts, consent tools, chat widgets,
     * proxies and the NeuroCache dashboard, in that order. WordPress reads its test cookie only
     * when the login form is submitted, and its settings cookies only together with a login.
     */
    private static final FieldNames HARMLESS =
            FieldNames.of(
                    """
                    _ga _ga_* _gid _gat _gat_* _gac_* _gcl_* __utm* __gads __gpi __eoi _fbp _fbc
                    _pk_id.* _pk_ses.* _pk_ref.* _hj* _clck _clsk _uetsid _uetvid _ym_* _dc_gtm_*
                    _pin_unauth _ttp _tt_enable_cookie ttcsid* _rdt_uuid _scid li_fat_id _mkto_trk
                    __hstc __hssc __hssrc hubspotutk ajs_anonymous_id ajs_user_id ph_phc_* sbjs_*
                    tk_ai tk_or tk_lr tk_r3d tk_qs __stripe_mid __stripe_sid __kla_id _hp2_*
                    AMCV_* AMCVS_* _vwo_* _vis_opt_* cto_bundle __qca

                    OptanonConsent OptanonAlertBoxClosed CookieConsent cookieconsent_status
                    cookieyes-consent cookielawinfo* viewed_cookie_policy cookie_notice_accepted
                    cmplz_* borlabs-cookie _iub_cs-* moove_gdpr_popup real_cookie_banner*
                    wp_consent_* CookieScriptConsent didomi_token axeptio_* osano_consentmanager*
                    tarteaucitron klaro cc_cookie euconsent-v2 addtl_consent usprivacy FCCDCF FCNEC

                    TawkConnectionTime twk_* tawk_uuid_* crisp-client* intercom-id-*
                    intercom-session-* intercom-device-id-* __zlcmid drift_aid driftt_aid
                    drift_campaign_refresh messagesUtk tidio_state_* __lc_cid __lc_cst

                    __cf_bm _cfuvid cf_clearance wordpress_test_cookie wp-settings-*
                    """
                            + SessionCookie.PREFIX
                            + "*");

    private Cookies() {}

    /** Returns the name in a {@code name=value} pair, or an empty string if there is none. */
    public static String name(String cookie) {
        return Tokens.trim(cookie.substring(0, Math.max(0, cookie.indexOf('='))));
    }

    /** Returns the {@code name=value} pairs in a response's Set-Cookie headers. */
    public static List<String> setBy(Fields response) {
        return response.all("Set-Cookie").stream().map(Cookies::pairOf).toList();
    }

    /** Returns the {@code name=value} pair in a Set-Cookie line. */
    public static String pairOf(String line) {
        return Tokens.trim(line.split(";", 2)[0]);
    }

    /** Returns whether the cookie with the given name is known not to sign a visitor in. */
    public static boolean isHarmless(String name) {
        return HARMLESS.contains(name);
    }

    /**
     * Returns whether a {@code name=value} pair has no name or may hide a second cookie. Some
     * parsers start a new cookie after whitespace or a comma.
     */
    public static boolean isMalformed(String cookie) {
        int lastEquals = cookie.lastIndexOf('=');
        for (int at = 0; at < lastEquals; at++) {
            char c = cookie.charAt(at);
            if (!Tokens.isVisible(c) || c == ',') {
                return true;
            }
        }
        return cookie.indexOf('=') <= 0;
    }

    /**
     * Returns whether a Set-Cookie line deletes its cookie (RFC 6265 §5.3). A line that cannot be
     * understood does not.
     */
    public static boolean isDeletion(String line, long nowMillis) {
        String maxAge = attribute(line, "Max-Age");
        if (!maxAge.isEmpty()) {
            return maxAge.matches("0+|-\\d+");
        }
        // Cookies often have hyphens between the day, the month and the year.
        long expires = HttpDate.parse(attribute(line, "Expires").replace('-', ' '), nowMillis);
        return expires != HttpDate.INVALID && expires < nowMillis;
    }

    /** Returns the last value of an attribute in a Set-Cookie line, or an empty string. */
    private static String attribute(String line, String name) {
        return Stream.of(line.split(";"))
                .skip(1)
                .filter(each -> name(each).equalsIgnoreCase(name))
                .map(each -> Tokens.trim(each.substring(each.indexOf('=') + 1)))
                .reduce("", (_, last) -> last);
    }
}
