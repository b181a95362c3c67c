import { type FormEvent, useEffect, useId, useState } from "react";
import type { Change } from "../api/config";
import { call, type Outcome } from "../api/http";
import {
    addSite,
    changeSite,
    choicesOf,
    listenersOf,
    placesFor,
    SITE_FIELDS,
    type SiteChoices,
} from "../domain/changes";
import { describeListeners, isPublic, type ListenChoice, listenersAt } from "../domain/listeners";
import { type Host, type SiteList, siteInWords } from "../domain/siteTraffic";
import { Review } from "./ChangeDialog";
import { Modal } from "./Modal";
import { Failed, Loading } from "./PanelState";

interface SiteDialogProps {
    /** The host of the site to change, an empty string to add a site, or null to stay closed. */
    site: string | null;
    onClose: () => void;
}

/** Shows the form that adds or changes a site, and then the change that results from it. */
export function SiteDialog({ site, onClose }: SiteDialogProps) {
    return (
        <Modal
            isOpen={site !== null}
            title={site ? `Change ${siteInWords(site)}` : "Add a site"}
            onClose={onClose}
        >
            {site === null ? null : <Loader site={site} onClose={onClose} />}
        </Modal>
    );
}

/** Reads the sites only once, so that the form can tell which values the operator has changed. */
function Loader({ site, onClose }: { site: string; onClose: () => void }) {
    const [outcome, setOutcome] = useState<Outcome<unknown> | null>(null);
    useEffect(() => void call("/admin/sites").then(setOutcome), []);
    if (outcome === null) return <Loading what="Loading the sites" />;
    if (!outcome.ok) return <Failed what="the sites" failure={outcome} />;
    const list = outcome.value as SiteList;
    const current = list.sites.find(({ host }) => host === site);
    if (site !== "" && current === undefined) return <p>This site has been removed.</p>;
    return <SiteForm list={list} current={current} onClose={onClose} />;
}

interface SiteFormProps {
    list: SiteList;
    /** The site to change, or undefined for a new site. */
    current: Host | undefined;
    onClose: () => void;
}

function SiteForm({ list, current, onClose }: SiteFormProps) {
    const before = choicesOf(current, list);
    const [entered, setEntered] = useState(before);
    // Keep offering the site's current listeners unless its HTTPS choice has changed.
    const stays = current !== undefined && entered.https === before.https;
    const places = [...new Set([...(stays ? [before.place] : []), ...placesFor(entered, list)])];
    const place = places.includes(entered.place) ? entered.place : (places[0] ?? before.place);
    const choices = { ...entered, place };
    const [change, setChange] = useState<Change | null>(null);
    if (change !== null) {
        return <Review change={change} onClose={onClose} onBack={() => setChange(null)} />;
    }
    const submit = (event: FormEvent) => {
        event.preventDefault();
        setChange(current === undefined ? addSite(choices) : changeSite(before, choices));
    };
    const bind = (name: Exclude<keyof SiteChoices, "listeners">) => ({
        value: choices[name],
        onChange: (value: string) => setEntered({ ...entered, [name]: value }),
    });
    const keepsPreset =
        current !== undefined &&
        choices.origin !== before.origin &&
        choices.preset === before.preset &&
        !["auto", "none"].includes(before.preset);
    return (
        <form className="stack" onSubmit={submit}>
            {current === undefined ? (
                <Field label={SITE_FIELDS.host} example="example.com" isFirst {...bind("host")} />
            ) : null}
            <Field
                label={SITE_FIELDS.origin}
                example="localhost:3000"
                hint="The address of your application, or the full path of a folder on the node."
                isFirst={current !== undefined}
                isOptional={current?.settings.origins.length === 0}
                {...bind("origin")}
            />
            <Field
                label={SITE_FIELDS.preset}
                options={presetOptions(list)}
                hint={keepsPreset ? KEPT_PRESET : presetHint(choices.preset, current)}
                isWarning={keepsPreset}
                {...bind("preset")}
            />
            {current?.host === "*" ? (
                <p className="soft">HTTPS needs a host name. Add a site for your domain.</p>
            ) : (
                <Field
                    label="HTTPS"
                    options={httpsOptions(list)}
                    hint={HTTPS_HINTS[choices.https]}
                    {...bind("https")}
                />
            )}
            {choices.https === "acme" && !list.acme ? (
                <Field
                    label={SITE_FIELDS.acme}
                    type="email"
                    example="you@example.com"
                    hint="By entering it, you accept the terms of Let's Encrypt, which then issues certificates for all sites."
                    {...bind("email")}
                />
            ) : null}
            <Field
                label={SITE_FIELDS.listen}
                options={Object.fromEntries(places.map((each) => [each, placeName(each, before)]))}
                hint={reachHint(listenersOf(choices))}
                isWarning={isPublic(listenersOf(choices))}
                {...bind("place")}
            />
            {place === "local" || place === "port" ? (
                <Field label="Port" example="8088" {...bind("port")} />
            ) : null}
            <div className="dialog-end">
                <button type="button" onClick={onClose}>
                    Cancel
                </button>
                <button type="submit" className="primary">
                    Show the change
                </button>
            </div>
        </form>
    );
}

function placeName(place: ListenChoice, { listeners }: SiteChoices): string {
    if (place === "local") return "This machine only";
    if (place === "port") return "Public, on another port";
    const name = describeListeners(
        place === "unchanged" ? listeners : listenersAt(place, true, ""),
    );
    return name.charAt(0).toUpperCase() + name.slice(1);
}

function reachHint(listeners: readonly string[]): string {
    if (listeners.length === 0) return "The site is served on the same port as this dashboard.";
    return isPublic(listeners)
        ? "The site will be public: anyone who can reach the nodes can visit it."
        : "Other machines cannot reach the site.";
}

const KEPT_PRESET =
    "This preset was chosen for the old origin. Keep it only if it also fits the new one, because the wrong preset can share personal pages.";

function presetOptions({ presets }: SiteList): Record<string, string> {
    const names = presets.map(({ preset, application }) => [preset, `${application} (${preset})`]);
    return { auto: "Recognize the application", ...Object.fromEntries(names), none: "None" };
}

function presetHint(preset: string, current: Host | undefined): string {
    if (preset === "generic") {
        return "It overrides private and no-store, so use it only if all visitors without a session may see the same pages.";
    }
    const known = preset === "auto" && current?.settings.preset === "auto" && current.application;
    const recognized = known ? ` The node has recognized ${known.name}.` : "";
    return `A preset defines which of an application's pages are cached.${recognized}`;
}

/** Once ACME is on, it covers every site, so a site cannot opt out of it. */
function httpsOptions({ acme }: SiteList): Record<string, string> {
    return {
        acme: "On, with an automatic certificate",
        ...(acme ? {} : { own: "On, with a certificate from elsewhere" }),
        off: acme ? "Optional, also serve plain HTTP" : "Off, serve plain HTTP",
    };
}

const HTTPS_HINTS = {
    acme: "The host's DNS records must point to the nodes, and ports 80 and 443 must be open. Applications such as WordPress must also be told to trust X-Forwarded-Proto.",
    own: "Choose this if a proxy listed in trusted-proxies handles HTTPS, or if origins.yaml names a certificate file. Otherwise browsers will show a certificate warning.",
    off: "Visitors are not redirected to HTTPS.",
};

interface FieldProps {
    label: string;
    value: string;
    onChange: (value: string) => void;
    hint?: string;
    isWarning?: boolean;
    /** The labels of the values to choose from. Without them, the field takes text. */
    options?: Record<string, string>;
    type?: "text" | "email";
    example?: string;
    isFirst?: boolean;
    isOptional?: boolean;
}

function Field({ label, value, onChange, hint, options, ...field }: FieldProps) {
    const hintId = useId();
    const common = {
        value,
        onChange: (event: { target: { value: string } }) => onChange(event.target.value),
        "aria-describedby": hint === undefined ? undefined : hintId,
    };
    return (
        <div className="field">
            {/* biome-ignore lint/a11y/noLabelWithoutControl: both branches are controls. */}
            <label>
                {label}
                {options === undefined ? (
                    <input
                        {...common}
                        type={field.type ?? "text"}
                        placeholder={field.example}
                        required={!field.isOptional}
                        // biome-ignore lint/a11y/noAutofocus: the form appears after its dialog has opened.
                        autoFocus={field.isFirst}
                        autoComplete="off"
                        autoCapitalize="off"
                        spellCheck={false}
                    />
                ) : (
                    <select {...common}>
                        {Object.entries(options).map(([each, text]) => (
                            <option key={each} value={each}>
                                {text}
                            </option>
                        ))}
                    </select>
                )}
            </label>
            {hint === undefined ? null : (
                <small id={hintId} className={field.isWarning ? "warn" : "soft"}>
                    {hint}
                </small>
            )}
        </div>
    );
}
