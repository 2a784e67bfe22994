//! The player's dialogs. At most one is open, and the run waits behind it.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_table::backup::RestorePreview;
use replicarium_table::website::WebsiteGuide;

use super::message::{Control, FreePlayMessage, Message, RunMessage, SearchMessage, Upload};
use crate::free_play::guide::Topic;
use crate::search::report::Report;
use crate::searched::Searched;

#[derive(Clone, Debug)]
pub(crate) enum Dialog {
    NewFile,
    Copy(ServerId, FileId),
    Menu(ServerId),
    /// Why the file with this name is lost.
    Why(String),
    Search(Searched),
    /// The details of an attack.
    Report(Box<Report>),
    Sheet(Sheet),
}

/// The dialogs that ask before work is lost, and those of the guides.
#[derive(Clone, Debug)]
pub(crate) enum Sheet {
    Restore(RestorePreview),
    /// A new backup would drop these files, which no server has.
    Replace(Vec<String>),
    /// The cluster has files with the names of these.
    Overwrite(Vec<Upload>),
    /// The steps of the guide that is at this one.
    Steps(Topic),
    Recap,
    WebsiteRecap(WebsiteGuide),
    /// The message would end a story's run, in which the visitor has written these files.
    Leave {
        files: Vec<String>,
        /// Whether the lab has that run.
        is_saved: bool,
        message: Box<Message>,
    },
}

impl Dialog {
    /// Whether it describes the cluster as it was, so that an action ends it. One with the visitor's text or files stays.
    pub(super) fn ends_with_action(&self) -> bool {
        matches!(self, Self::Menu(_) | Self::Sheet(_)) && !matches!(self, Self::Sheet(Sheet::Overwrite(_)))
    }
}

impl Sheet {
    /// Its buttons, beside *Close*.
    pub(crate) fn controls(&self) -> Vec<Control> {
        match self {
            Self::Restore(preview) => {
                let all = preview
                    .only
                    .as_ref()
                    .map(|_| Control::new("restore-all", "Restore all files…", Message::PreviewRestore(None)));
                [Control::new("restore-confirm", &preview.label(), Message::Confirm)].into_iter().chain(all).collect()
            }
            Self::Replace(_) => vec![Control::new("replace-confirm", "Replace it", Message::Confirm)],
            Self::Overwrite(_) => vec![
                Control::new("overwrite-keep", "Keep both", Message::KeepBoth),
                Control::new("overwrite-confirm", "Replace", Message::Confirm),
            ],
            Self::Leave { .. } => vec![
                Control::new("leave-cancel", "Stay here", Message::Close),
                Control::new("leave-confirm", "Leave anyway", Message::Confirm),
            ],
            Self::Steps(current) => current.steps().iter().copied().map(step_control).collect(),
            Self::Recap | Self::WebsiteRecap(_) => vec![
                Control::new("guide-search", "Try to break it", SearchMessage::Begin),
                Control::new("guide-demo", "Make a demo", Message::MakeDemo),
            ],
        }
    }
}

fn step_control(topic: Topic) -> Control {
    // Only a new cluster is sure to have a file with one copy.
    if topic == Topic::FirstLoss {
        return Control::new("open-step", &format!("{} (starts over)", topic.title()), RunMessage::Replay);
    }
    Control::new("open-step", topic.title(), FreePlayMessage::OpenStep(topic))
}
