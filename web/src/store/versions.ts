import { useResource } from "./hooks";

const HISTORY_MS = 5_000;

export interface Version {
    version: number;
    applied: string;
}

/** Polls the versions of origins.yaml, which are listed newest first. */
export function useVersions(isWanted = true) {
    const { data, failure } = useResource(isWanted ? "/admin/config/history" : null, HISTORY_MS);
    const history = data as { versions: Version[]; can_restore_startup: boolean } | null;
    return {
        versions: history?.versions ?? [],
        hasStartup: history?.can_restore_startup === true,
        failure,
    };
}
