//! Whether a stage may start while another is in progress on the same data. No arm has a wildcard, so a new stage does
//! not compile until every pair with it has been decided.

use super::Stage;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Run,
    /// It starts automatically when the other has ended.
    Wait,
    /// The request is rejected.
    Refuse,
}

pub fn verdict(wanted: Stage, running: Stage) -> Verdict {
    use Stage::{
        Copy, Cutover, Drill, InactiveRegion, PasswordRotation, PendingUpgrade, Restart, Restore, Transfer, TwoRegions,
        UndoWindow, Upgrade,
    };
    use Verdict::{Refuse, Run, Wait};
    match wanted {
        // A copy blocks schema migrations, and starts again after every change of primary.
        Copy => match running {
            Copy | Cutover | UndoWindow => Refuse,
            Restore | PendingUpgrade | Upgrade | Restart | Transfer(_) => Wait,
            // The new servers would have no standby in the other region.
            TwoRegions | InactiveRegion => Wait,
            PasswordRotation | Drill => Run,
        },
        // After a cutover, the services must be able to start pods with the new addresses.
        Cutover => match running {
            PendingUpgrade | Upgrade => Wait,
            Copy | Cutover | UndoWindow | Restore | Restart | PasswordRotation | Transfer(_) | Drill => Run,
            TwoRegions | InactiveRegion => Run,
        },
        // A restore would replace the tables of one side only.
        Restore => match running {
            Copy | Cutover | UndoWindow => Refuse,
            // The same manifest would ask the other region for the restore too.
            TwoRegions | InactiveRegion => Refuse,
            Restore | PendingUpgrade | Upgrade | Restart | PasswordRotation | Transfer(_) | Drill => Run,
        },
        // In the undo window, a change of primary empties the servers that a move can be undone to. Before the cutover,
        // it only repeats the copy, and the cutover may itself need the restart or the new release.
        Upgrade | Restart => match running {
            UndoWindow => Wait,
            TwoRegions | InactiveRegion => Run,
            Copy | Cutover | Restore | PendingUpgrade | Upgrade | Restart | PasswordRotation | Transfer(_) | Drill => {
                Run
            }
        },
        // Each round changes pod templates.
        PasswordRotation => match running {
            PendingUpgrade => Wait,
            // The other region would be left with passwords that its databases no longer accept.
            TwoRegions | InactiveRegion => Wait,
            Copy | Cutover | UndoWindow | Restore | Upgrade | Restart | PasswordRotation | Transfer(_) | Drill => Run,
        },
        // A move refuses the new tables, and an upgrade could no longer be rolled back. Two transfers share no table.
        Transfer(_) => match running {
            Copy | Cutover | UndoWindow | Restore | PendingUpgrade | Upgrade => Wait,
            Restart | PasswordRotation | Transfer(_) | Drill => Run,
            // Only a new shop has a transfer then, because validation refuses the edits that start one.
            TwoRegions | InactiveRegion => Run,
        },
        Drill => match running {
            Copy | Cutover | UndoWindow | Restore | Upgrade | Restart | PasswordRotation | Transfer(_) => Refuse,
            // Drills take turns by their own lock.
            PendingUpgrade | Drill | TwoRegions => Run,
            InactiveRegion => Refuse,
        },
        // The other region creates its servers and copies the passwords as they are when it joins.
        TwoRegions => match running {
            Copy | Cutover | UndoWindow | Restore | PasswordRotation | Transfer(_) => Refuse,
            PendingUpgrade | Upgrade | Restart | Drill | TwoRegions | InactiveRegion => Run,
        },
        // A region that is in trouble must be able to give up its role at any time.
        InactiveRegion => Run,
        // Nobody starts these: they follow from a cutover and from a new operator.
        UndoWindow | PendingUpgrade => Run,
    }
}
