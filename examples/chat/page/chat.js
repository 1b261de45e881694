var M=class extends Error{constructor(t,i,r){super(i,r);this.reason=t}reason;name="DeviceError"},Ce=class extends M{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function Z(s,e){return s instanceof M?s:new M(e,String(s),{cause:s})}var We=()=>new M(
"CLOSED","the device is closed"),Q=(s="the device is not connected")=>new M("OFFLINE",s);var fi={};function ee(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new M("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function Nr(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new M("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function pi(s){return fi.randomBytes?
Nr(fi.randomBytes(s),s,"randomBytes"):(ee(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function lt(){let s=pi(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function ct(s){
if(fi.sha256)return Nr(await fi.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=ee(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function Br(){for(let s of["TextEncoder","atob","btoa"])ee(
globalThis[s],s,"add a polyfill");pi(1),await ct(new Uint8Array(1))}var Bo,Hr,Y=s=>(Bo??=new(ee(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function Te(s){let e="";for(let t of typeof s==
"string"?Y(s):s)e+=String.fromCharCode(t);return btoa(e)}function Hs(s=""){let e=atob(s),t=new Uint8Array(e.length);for(let i=0;i<
t.length;i++)t[i]=e.charCodeAt(i);return t}function jt(s){return s.length/4*3-(s.endsWith("==")?2:s.endsWith("=")?1:0)}var $r=s=>Hs(
s.payload),Me=s=>(Hr??=new(ee(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Hr.decode($r(s))),m=s=>Number(s??0),
u=s=>m(s?.seq_id),B=(s="")=>s.split("#",1)[0]||s;function ut(s){let[e="",t=""]=/\.(\d+)/.exec(s)??[];return BigInt(Date.
parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var A=s=>s?Date.parse(s):0;function te(s,e){for(let t=0,
i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(t)-e.codePointAt(t);return s.
length-e.length}var Le="tidemark.tags",$s=16,je="@all",It=s=>"@"+s,Ie=s=>"thread/"+s,Wr=s=>s&&BigInt(s)<1n<<63n?Number(s):0,Ee=(s="")=>Wr(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function mt(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=Wr(
t);return r&&Y(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function Ws(s){if(s.length>$s||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||Y(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!Ee(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!mt(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(Ee).length>1?"must name at most one thread":void 0}function Gs(s){let e=s?.[Le];
return e?e.split(`
`):[]}function H(s){let e=Gs(s?.attributes);return e.length===0||s?.source||s?.revises||Ws(e)?[]:e}var oe=s=>Ee(H(s).find(
Ee)),q=s=>mt(H(s)[0]),Ge=s=>q(s)?.target??oe(s),Vs=(s,e)=>H(s).some(t=>t===je||t===It(e));function pe(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}var ht=s=>!s.source&&!!s.revises,Ve=s=>!s.revises&&!s.silent,Ke=(s,e)=>(s.tag??"")===(e.tag??"")&&!s.withoutReplies==!e.
withoutReplies,ze=(s,e)=>!q(e)&&(!s.tag||H(e).includes(s.tag))&&!(s.withoutReplies&&oe(e)),gi=(s,e)=>e.kind!=="append"||
ze(s,e);function E(s){return!s||s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===401}var ge=s=>s?.title==="UPGRADE_\
INCOMPLETE"||s?.status===501;var ft=class extends M{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}problem},Ho=3e4,Gr=1e4,
$o=25e3,Vr=8,Kr=2**40,bi=class{constructor(e,t){this.options=e;this.owner=t;this.#y(Ho),this.#l().catch(i=>this.end(i))}options;owner;#e=new Set;#t=new Map;#i=[];#r;#s=!1;#n=Kr;#o=0;#a;#d;welcome={};async#l(){
let{user:e,device:t,appVersion:i,dial:r}=this.options,n=await this.options.token?.();this.#s||(this.#r=r({frame:o=>this.#h(
o),closed:o=>this.end(o)}),this.#g({hello:{user:e,device:t,token:n,app_version:i}},o=>{if(!o.welcome)return this.end(Q("\
the gateway has sent no welcome"));this.welcome=o.welcome,this.owner.welcomed(),this.#b(Math.min(Math.max(o.welcome.heartbeat_millis??
0,100),$o)),this.#m(o.welcome)}))}get dialled(){return!!this.#r}end(e){if(!this.#s){this.#s=!0,this.#e.forEach(clearTimeout),
this.#r?.close();for(let t of this.#i.splice(0))t.answered();this.owner.ended(Z(e,"OFFLINE"))}}send(e){this.#s||this.#r.
send(e)}call(e){return new Promise((t,i)=>{if(this.#s)throw Q();let r={request:e,answered:n=>n?t(n):i(Q())};this.#i.push(
r)<=Vr&&this.#u(this.#i.length-1)})}#u(e){let t=this.#i[e];t&&this.#g(t.request,i=>{this.#i.splice(this.#i.indexOf(t),1),
this.#u(Vr-1),t.answered(i)})}watch(e){let t=this.#d;this.#d=e,t||this.#c()}#c(){let e=this.#d;this.#g({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:t})=>{t&&E(t)?this.#f(1e3,()=>this.#c()):this.#d!==e?this.#c():this.#d=void 0})}probe(){
let e=Date.now(),t=this.#r.pongTime??Gr;this.#y(t);let i=this.#g({ping:{}},({pong:r={}})=>this.#v(e,r));this.#f(t,()=>this.#t.
delete(i))}#h(e){if(this.#s)return;if(this.#o++,e.goodbye)return this.end(new ft(e.goodbye));let t=m(e.id);if(t<Kr)return this.
owner.frame(e);let i=this.#t.get(t);this.#t.delete(t),i?.(e)}#g(e,t){let i=++this.#n;return this.#t.set(i,t),this.send({
...e,id:String(i)}),i}#f(e,t){if(this.#s)return;let i=setTimeout(()=>this.#e.delete(i)&&t(),Math.min(e,2**31-1));this.#e.
add(i)}#y(e){let t=this.#o;this.#f(e,()=>this.#o===t&&this.end(Q("the gateway is silent")))}#b(e){let t=Date.now()+e;this.
probe(),this.#f(e,()=>{Date.now()>t+e+Gr?this.end(Q("the device has slept")):this.#b(e)})}#v(e,t){let i=Math.abs(Date.now()-
e)/2,r=this.#r.clockStep??1,n=Math.round(m(t.clock_millis)+r/2-e-i),o=Math.ceil(i+r/2)+1,a=this.#a,l=a&&Math.abs(n-a.clockOffset)>
o+a.clockError;m(t.clock_millis)&&(!a||o<=a.clockError||l)&&(this.#a={clockOffset:n,clockError:o}),this.owner.pong(!!t.cluster_available,
this.#a)}#m({expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;let i=m(e)/2,r=o=>this.#m(o?.welcome??
{expires_in_millis:String(i)}),n=async()=>this.#g({renew:await t()},r);this.#f(Math.max(i,100),()=>n().catch(()=>r()))}};var Wo=1e3,zr=3e4,yi=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:i}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#a(!0),{signal:i}),globalThis.addEventListener?.("offline",()=>this.#a(!1),{signal:i}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#d(),{signal:i}),this.#h()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#i=0;#r;#s=!0;#n=!1;#o=new AbortController;setOnline(e){
this.#s=e,this.#l(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#l("failed",e)}watch(e){this.#r=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw Q();return this.#e.call(e)}#a(e){this.#s&&
this.status.phase!=="stopped"&&this.#l(e?"connecting":"offline")}#d(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#l("connecting")}#l(e,t){this.status.phase!=="failed"&&(this.#e?.end(Q()),clearTimeout(
this.#t),this.#i=0,this.#u(e,t),e==="connecting"&&this.#h())}#u(e,t){this.#c({phase:e,error:t&&{reason:t.reason,message:t.
message}})}#c(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#h(){let e=Date.now(),t=async()=>{try{
return await this.options.token()}catch(r){throw r instanceof Ce&&queueMicrotask(()=>i.end(r)),r}},i=new bi({...this.options,
token:this.options.token&&t},{welcomed:()=>{this.#c({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
i),this.#r&&i.watch(this.#r)},frame:r=>this.subscriber.frame(r),pong:(r,n)=>this.#c({clusterAvailable:r,...n}),ended:r=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#n||=i.dialled&&!(r instanceof ft),Date.
now()-e>zr&&(this.#i=0),this.#g(r)}});this.#e=i}#g(e){if(e instanceof Ce)return this.#u("stopped",e);let t=e instanceof ft?
e.problem:void 0;if(t?.title==="REPLACED"&&this.#n)this.#n=!1;else if(!E(t)||t?.status===401&&!this.options.token)return this.#u(
"stopped",e);let i=Math.random()*Math.min(Wo*2**this.#i++,zr);this.#u("connecting",e),this.#t=setTimeout(()=>this.#h(),t?.
retry_after_millis??i)}};var g=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),G=s=>g(s,s);function k(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function Ks(s,e){return e.last<e.first||(k(s,e.first)?.
last??-1)>=e.last}function _(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=g(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function D(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(g(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(g(Math.max(i.first,e.last+1),i.last));return t}function pt(s,e){return s.map(t=>g(Math.max(t.first,e.first),Math.min(
t.last,e.last))).filter(t=>t.first<=t.last)}function Jr(s,e,t){for(let i of[...pt(s,g(1,e))].reverse()){if(i.last+1-i.first>=
t)return i.last+1-t;t-=i.last+1-i.first}return 1}var L={Background:0,Followed:1,OnScreen:2},x={NoDoubt:0,Suspected:1,Restored:2},Qr="tidemark.lifetime",Go=100*365*86400;
function le(s){let e=s.attributes?.[Qr]??"";return/^[1-9]\d*$/.test(e)&&Number(e)<=Go?1e3*Number(e):0}var N=s=>Math.max(
s.floor,(s.expired??0)+1),vi=s=>!/^(inbox\/|settings\/|_)/.test(s),Yr=["newest","attributes","role","left","joinedMillis",
"hidden","hiddenAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt","lostA\
fterMillis","muted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsent","unreadMentions","ne\
xtMention","unsentTags","selections","expired","expiredMillis"],gt="tidemark.silent";function ae(s,e=0){return{id:s,priority:L.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:x.NoDoubt,listed:!1,fromNow:!1}}function ie(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}function Ut(s,e){let t=typeof e.muted=="boolean"?e:s;return ie({...s,muted:t?.muted,mutedUntilMillis:t?.mutedUntilMillis||
void 0,pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:ie({...s?.attributes,...e.attributes})})}
function Xr(s,e){let t={...s,attributes:ie(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return t.muted===e.muted&&t.mutedUntilMillis===
e.mutedUntilMillis&&(t.muted=t.mutedUntilMillis=void 0),t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&
(t.markedUnread=void 0),ie(t)}function be(s={},e){if(!e)return s;let t=Ut(s,e),i=e.muted===void 0?s.timed:void 0;return ie(
{...t,timed:i,attributes:ie(t?.attributes,r=>e.attributes?.[r]==="")})??{}}var bt=({payload:s})=>({muted:s===Te("true")});var de=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),wi=s=>s.summaries.length+s.tags.size>0,Ft=()=>({pages:[],unrevised:[],
fresh:de(),asking:de(),wished:de(),countAt:0,reacted:0,sentMarks:new Map});function ki(s){s.selections=void 0,s.views=Ft()}
function se(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>Ke(r,e))??{tag:t,withoutReplies:i,gaps:[],
fetchedMillis:0}}function Nt(s,e){s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function xi({views:s},e){for(let t of H(
e))for(let i of[s.fresh,s.asking])i.summaries=D(i.summaries,G(Ge(e))),i.tags.delete(t)}function yt({views:s}){for(let e of[
s.fresh,s.asking])e.replies=[],e.tags.clear()}function Ti({views:s}){s.fresh=de(),s.asking=de()}var Mi=(s,e)=>s.unsentTags?.
find(t=>t.tag===e)?.read??0;function Bt(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var vt={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},Ht={...vt,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1,movedBack:!1};function qe(s){let e=new Map(s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(
t).turn===e.get(t).t.turn}var Je="broadcast",ye=-1/0;function wt(s,e){return Object.assign(ae(s.id),s,{saved:e,wanted:[],
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,returned:!1,...Ht,expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},
views:Ft()})}var j=s=>s.doubt!==x.NoDoubt||s.fromNow||!!s.joinedMillis;function $(s){s.doubt||=x.Suspected}function Oi(s,{
first:e,last:t}){s.wanted=_(s.wanted,g(Math.max(e,N(s)),Math.min(t,s.complete)))}function Pi(s){return s.wanted.length>0&&
(s.wanted=s.intervals.reduce(D,s.wanted)),s.wanted}var Si=s=>s.intervals.length>0||!!s.newest;function ve(s,e){e>s.complete&&
(s.unreached=Math.max(s.unreached??0,e))}function kt(s){s.newest=void 0,s.unseen=!0,s.stale=!0}var Oe=(s,e=0)=>le(s)?e+le(
s):void 0;function zs(s){s.markedUnread&&(s.unsent=Ut(s.unsent,{markedUnread:!1}))}var $t=s=>!s.unackable&&(s.read>s.readAcked||
!!s.rewound||!!s.cleared);function Vo(s,e,t){return Ve(t)&&!t.revision?.redacted&&!t.source?.gone&&u(t)>e.read&&B(t.sender)!==s.config.user}var Wt={
unread:0,unreadMentions:void 0,nextMention:void 0};function Zr(s,e,t,i){Vo(s,e,i)&&(t.unread++,Vs(i,s.config.user)&&(t.unreadMentions=
(t.unreadMentions??0)+1,t.nextMention??=u(i)))}function Ko(s,e,{revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||
Vs({attributes:i},s.config.user))}function en(s,e,t){let i=u(t);if(!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||
t.revises?.redacted||Ko(s,e,t)){e.uncounted=!0;return}Zr(s,e,e,t),e.counted=i}}async function Js(s,e,t){let i=Math.max(e.
read+1,N(e)),r=e.selections&&e.newest&&t===e.complete?Math.min(t,u(e.newest)):t,n=se(e,{}).gaps;for(let a=i;a<=r;){let l=k(
e.intervals,a)??k(n,a);if(!l)return;a=l.last+1}let o={...Wt};for(let a of await s.read(e,g(i,r)))Zr(s,e,o,a);return o}async function tn(s,e){
if(!e.uncounted||s.isFeed(e.id))return;let t=Math.max(e.complete,e.counted),i=await Js(s,e,t);i?(Object.assign(e,i),e.counted=
t):e.stale=!0,e.uncounted=!1}var Ai=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function Gt(s,e,t){return Ai(s,e)&&!j(e)&&t-
e.complete>s.config.maxBehind}function sn(s,e){return e.priority===L.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Ai(s,e)}var zo=100;function rn(s,e){let t=m(e.last_seq_id);return A(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-zo)}function _i(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}function nn(s,{missed_seq_id:e="",
recalls:t}={}){/^\d{1,15}$/.test(e)&&ve(s,m(e)),t==="none"&&ve(s,s.complete+1)}var Vt=400,on=64,Kt={with_previews:!0,max_bytes:262144},an=(s,e)=>JSON.stringify(s)===JSON.stringify(e),Jo=s=>s.left&&s.
doubt===x.Restored&&!s.leftAt,Ri=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;
this.resets=n;this.stream=o;this.marks=a}ledger;link;outbox;restore;resets;stream;marks;pageToken="";unlisted=new Map;#e=on;reset(){
this.pageToken="",this.unlisted=new Map,this.#e=on}async#t(e,t,i=0){let r=m(t.last_seq_id);if(!e.left&&(e.probed=!0,r<i&&
$(e),this.ledger.account.missed&&Si(e)&&!this.ledger.isFeed(e.id)&&ve(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&await this.
stream.placeJoined(e,rn(e,t)),!j(e))){if(this.ledger.isFeed(e.id)){await this.stream.raiseFloor(e,m(t.first_seq_id)),(Gt(
this.ledger,e,r)||this.link.dialogs&&this.link.live)&&(e.announced=Math.max(e.announced,r));return}e.announced=Math.max(
e.announced,r),(e.activityMillis===0||Gt(this.ledger,e,r))&&(e.activityMillis=A(t.last_server_time)),await this.#s(e,t),
e.left||await this.#i(e,t)}}async#i(e,t){let i=m(t.last_seq_id),r=m(t.read_seq_id),n=Math.max(m(t.first_seq_id),m(t.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&r<e.read&&(e.read=e.readAcked=r),!e.overtaken&&e.role&&!e.cleared&&n>0&&(e.floor=Math.
min(e.floor,n));let o=r<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||i<e.complete||o&&!e.unackable,e.stale||=
e.unseen&&this.link.dialogs&&this.hasPreviews(),await this.marks.takeMarks(e,r,n),e.stale)return;e.unread=m(t.unread),e.
unreadMentions=m(t.unread_mentions)||void 0,e.nextMention=m(t.next_mention_seq_id)||void 0;let a=await Js(this.ledger,e,
i);N(e)>e.floor&&Object.assign(e,a),a&&a.unread!==e.unread&&!e.unackable&&$(e),e.counted=i,e.uncounted=!1}beginList(){this.
link.listed=!0,this.pageToken="",this.unlisted=dn([...this.ledger.timelines.values()])}async takeListed(e){let t=e.timeline??
"",i=this.unlisted.get(t);this.unlisted.delete(t);let r=this.ledger.change(t);if(!(!r&&i!==void 0)){if(r??=await this.ledger.
create(t,m(e.last_seq_id)),r.left){if(r.overtaken)return;r.returned||=!r.leftAt,this.resets.readmit(r),r.overtaken=!1}r.
listed=!0,yt(r),await this.#t(r,e,i)}}takeUnlisted(e,t){if((Jo(e)||this.ledger.account.missed&&(e.left||e.role||this.ledger.
isConversation(e.id)))&&ve(e,e.complete+1),e.left||this.ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.
overtaken){this.link.dialogs&&this.link.relist();return}e.listed=!1;let i=this.ledger.account.missed||e.doubt===x.Restored,
r=n=>n.timeline===e.id&&n.state==="sent";i||=t&&e.refused&&this.outbox.operations.some(r),(e.role&&(t||i)||i&&this.ledger.
isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async endList(){this.link.listed&&(await this.
restore.leaveAgain(),this.link.setMissed(!1))}cursorsFailed(e,t){if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.
link.pause(t);this.#e=Math.floor(((e.timelines?.length??0)+2)/4)}askCursors(e){let t=e.slice(0,Vt),i=this.link.greeted&&
this.hasPreviews(),r=i&&t[0].unseen;i&&(t=t.filter(l=>l.unseen===r)),r&&(t=t.slice(0,this.#e));let n=dn(t),o=qe(t),a={reader:this.
ledger.config.user,timelines:[...n.keys()],...r&&Kt};this.link.ask("count",{list_cursors:a},async({list_cursors:l,problem:d})=>{
if(!l)return this.cursorsFailed(a,d);this.resets.takeHistory(l.history),this.learnVersion(l),this.link.greeted=!0;for(let c of l.
cursors??[])o(c.timeline)&&await this.#t(this.ledger.change(c.timeline),c,n.get(c.timeline));for(let{timeline:c}of l.failed??
[])o(c)&&await this.#r(this.ledger.change(c),n.get(c))})}async#r(e,t){e.probed=!0,await this.stream.placeJoined(e,0),t>0||
e.unaccounted?$(e):e.stale=!1}async#s(e,t){if(!t.preview)return;let i=t.preview.newest??void 0,r=Object.keys(t.preview.attributes??
{}).length>0?t.preview.attributes:void 0;an(e.attributes,r)||(e.attributes=r),e.unseen=e.overtaken||m(t.last_seq_id)<e.complete,
!e.unseen&&(e.previewed=m(t.last_seq_id),e.dialog?.exists&&i&&(e.activityMillis=0),e.activityMillis=Math.max(e.activityMillis,
A(i?.server_time)),an(e.newest,i)||(e.newest=i),await this.stream.takeRole(e,t))}hasPreviews(){return this.link.modern&&
this.#e>0}learnVersion(e){this.link.modern||m(e.cursors?.[0]?.first_seq_id)===0||(this.link.modern=!0,this.link.listed=!1)}};
function dn(s){for(let e of s)e.overtaken=!1;return new Map(s.map(e=>[e.id,e.announced]))}var Qo=200,Yo=32768,ln=64,Xo=24*36e5,Di=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.resets=i;this.cursors=
r;this.fallback=n}ledger;link;resets;cursors;fallback;#e={};get synced(){return!!this.#e.synced}beginListing(){let{dialogs:e}=this.
link;this.cursors.reset();let t=!!this.ledger.account.forgotten?.length;for(let o of this.ledger.timelines.values())t||=
o.listed&&!o.dialog?.exists,o.unseen||=o.stale&&e;(t||!e)&&this.link.relist();let{token:i,inboxMillis:r=0}=this.ledger.account,
n=!!i&&Math.abs(this.ledger.now-r)<Xo;this.#e={resumes:n,inboxFrom:this.ledger.timelines.get(this.ledger.inbox).complete}}greet(){
if(this.#e.resumes&&this.ledger.account.token)return this.#i(Yo);this.link.greeted=this.#e.resumes=!1,this.#e.inboxAsked=
!0,this.cursors.askCursors([this.ledger.timelines.get(this.ledger.inbox)])}#t(e){return e>Math.min(ln,this.ledger.config.
maxBehind||ln)}mayBeFlooded(){let{inboxFrom:e=0}=this.#e,t=this.ledger.timelines.get(this.ledger.inbox);return!this.link.
dialogs||this.link.live||t.probed?!1:Ai(this.ledger,t)&&this.#t(t.complete-e)}list(){let{dialogs:e,changed:t}=this.link,
{inboxAsked:i,syncAt:r=0}=this.#e,n=this.link.listed&&!this.cursors.pageToken;if(!e)return this.#d();n&&!t||!this.link.hasWholeInbox()||
(!this.ledger.account.token&&!i?this.greet():n&&this.ledger.now<r?this.ledger.wakeAt(r):this.#i(Kt.max_bytes))}#i(e){let t=!this.
link.listed||!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.changed=!1,this.#e.syncAt=this.ledger.now+Qo);
let i={user:this.ledger.config.user,sync_token:this.cursors.pageToken||this.ledger.account.token,with_previews:!0,max_bytes:e};
this.link.ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>{if(this.link.dialogs)return r?this.#r(r,t):ge(n)||
!E(n)?this.fallBack():(this.link.listed&&=!t,this.link.pause(n))})}async#r(e,t){if(this.link.modern=!0,this.#e.resumes=!1,
this.resets.takeHistory(e.history),e.from_start&&this.ledger.account.token&&(this.ledger.setToken(),this.ledger.endRefusals()),
!!this.link.listed){if(e.from_start&&!t)return this.link.relist();if(!this.#e.inboxAsked&&this.#s(e)){this.link.greeted=
this.link.listed=!1;return}this.link.greeted=!0,await this.#n(e)}}#s(e){let t=0;for(let r of e.dialogs??[]){let n=this.ledger.
timelines.get(r.timeline??"");if(!n||n.left||n.role!==_i(r.role))return!0;t+=Math.max(0,m(r.last_seq_id)-n.complete)}let i=r=>this.
ledger.timelines.has(r)&&!this.ledger.timelines.get(r).left;return e.from_start||e.has_more||e.removed?.some(i)||!this.link.
live&&this.#t(t)}async#n(e){e.from_start&&(this.ledger.account.forgotten=void 0,this.ledger.storeAccount());for(let t of e.
removed??[]){this.link.setForgotten(t,!1);let i=this.ledger.change(t);i&&(i.dialog=void 0,this.cursors.takeUnlisted(i,!0))}
for(let t of e.dialogs??[])await this.#o(t);e.has_more?this.cursors.pageToken=e.sync_token??"":this.link.listed&&await this.#a(
e.sync_token)}async#o(e){await this.cursors.takeListed({...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});
let t=this.ledger.change(e.timeline);this.link.setForgotten(e.timeline??"",!t),t&&(t.dialog=ie({exists:!0,muted:e.muted,
mutedUntilMillis:A(e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,attributes:e.attributes,hiddenBefore:m(e.
hidden_before_seq_id),timed:!!e.muted_until||void 0}),!t.hiding&&t.doubt!==x.Restored&&(t.hiddenAt=t.dialog.hiddenBefore||
void 0),m(e.last_seq_id)>=t.complete&&(t.activityMillis=A(e.active_at)),j(t)&&(t.stale=t.unseen=!0))}async#a(e){let{synced:t,
inboxAsked:i}=this.#e;for(let r of[...this.cursors.unlisted.keys()].sort(te)){let n=this.ledger.timelines.get(r);if(!n)continue;
let o=r===this.ledger.settings&&n.priority>L.Background;if(this.ledger.isSynced(n)&&n.left&&!n.overtaken?this.resets.readmit(
this.ledger.change(r)):this.ledger.isSynced(n)||o&&!n.stale&&!i?n.probed=!0:(!this.ledger.account.token||!t)&&(this.ledger.
change(r).dialog=void 0,this.cursors.takeUnlisted(n,!t)),!this.link.listed)return}i&&(this.ledger.account.inboxMillis=this.
ledger.now,this.ledger.storeAccount()),this.cursors.pageToken="",this.#e.synced=!0,this.#e.inboxAsked=!1,await this.cursors.
endList(),this.ledger.setToken(e)}takeDialogsChanged({access:e}){this.link.resync(),this.#e.retryAt&&=this.ledger.now,e&&
(this.link.grants++,this.ledger.endRefusals())}fallBack(){this.link.relist(),this.cursors.pageToken="",this.link.dialogs=
this.link.changed=!1,this.#e={retryAt:this.ledger.now+6e4}}#d(){let{retryAt:e}=this.#e;if(!this.link.listed||this.cursors.
pageToken)return this.fallback.listCursors();if(e){if(this.ledger.now<e)return this.ledger.wakeAt(e);this.#e.retryAt=this.
ledger.now+6e4,this.link.ask("count",{sync_dialogs:{user:this.ledger.config.user,max_bytes:1}},t=>{t.sync_dialogs&&(this.
link.relist(),this.link.dialogs=!0,this.link.changed=!1,this.#e={})})}}mayList(){let e=this.ledger.timelines.get(this.ledger.
inbox);return this.ledger.account.restored?this.link.hasWholeInbox()&&(e.doubt===x.NoDoubt||e.refused):!0}};var Ci=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.resets=i;this.stream=r;this.marks=n;this.cursors=o}ledger;link;resets;stream;marks;cursors;listCursors(){
this.cursors.pageToken||this.cursors.beginList();let e=this.cursors.hasPreviews()&&Kt,t={reader:this.ledger.config.user,
page_size:Vt,page_token:this.cursors.pageToken,...e};this.cursors.pageToken="",this.link.ask("count",{list_cursors:t},async({
list_cursors:i,problem:r})=>{if(!i)return this.link.listed=!1,this.cursors.cursorsFailed(t,r);this.resets.takeHistory(i.
history),this.cursors.learnVersion(i);for(let n of i.cursors??[])await this.cursors.takeListed(n);this.cursors.pageToken=
i.next_page_token??"",this.cursors.pageToken||await this.#e()})}async#e(){for(let t of this.cursors.unlisted.keys()){let i=this.
ledger.change(t);i&&this.cursors.takeUnlisted(i,!0)}let e=this.ledger.timelines.get(this.ledger.settings);e?.priority&&this.
stream.takeMutes(await this.ledger.read(e,g(1))),await this.cursors.endList()}askHidden(e){let t={reader:this.marks.hiddenReader(),
timelines:e.map(i=>i.id)};this.link.ask("count",{list_cursors:t},({list_cursors:i,problem:r})=>{if(!i&&E(r))return this.
link.pause(r);for(let n of e)n.hiddenAsked=!0;for(let n of i?.cursors??[])this.marks.takeHidden(n)})}};function cn(s,e){
if(!e&&s.announced>=s.floor)return!1;let t=!s.newest&&s.unread===0&&(s.floor>1||s.complete===0);return s.listed&&!s.hiddenAsked&&
(s.hiddenAt??0)<s.floor&&t}var Zo=500,ea=6e4,Ei=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;#e=0;isDue(e){return this.ledger.clusterMillis(
e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=Zo)){this.ledger.account.offsetMillis=
e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=0}}#t(e,t){let i=Oe(e,A(t.
server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.hasPassed(i)}async reviewLifetimes(){
let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.min(this.#e,r);if(e>=this.#e){this.#e=
1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}for(let r of[...t].sort((n,o)=>te(
n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#r(r),i(r.expiryDue));for(let r of this.outbox.operations){let n=this.#i(
r);!n||r.state==="sending"||(this.ledger.hasPassed(n)?this.outbox.remove(r):i(n))}this.#e<1/0&&this.ledger.wakeAt(this.ledger.
now+Math.min(this.#e-e,ea))}#i(e){let t=this.ledger.timelines.get(e.timeline);return e.kind!=="edit"||!le(t)?e.expiresMillis:
e.target<=(t.expired??0)?Oe(t,t.expiredMillis):e.expiresMillis??Oe(t,this.ledger.clusterMillis(e.sinceMillis))}async#r(e){
if(e.expiryDue=1/0,this.#s(e),e.expired&&!e.withheld.until&&!this.ledger.hasPassed(Oe(e,e.expiredMillis))&&(this.ledger.
change(e.id),e.expired=e.expiredMillis=void 0,e.stale=e.unseen=!0,Ti(e)),!le(e))return;await this.#o(e);let t;for await(let i of this.
ledger.walk(e,1)){if(!this.#t(e,i))break;t=i}e.newest&&this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,
Object.assign(e,Wt)),t&&this.#n(e,u(t),A(t.server_time))}#s(e){let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=
void 0),this.#n(e,t.last,t.millis),t.last=0),this.ledger.hasPassed(t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.
expiryDue=Math.min(e.expiryDue,t.until??1/0)}#n(e,t,i){let r=g(1,t);this.ledger.drop(this.ledger.change(e.id),r),e.wanted=
D(e.wanted,r),!(r.last<N(e))&&(this.ledger.emit({kind:"expired",timeline:e.id,from:N(e),to:r.last}),e.expired=r.last,e.expiredMillis=
i,e.uncounted=!0)}async#o(e){let t=this.ledger.timelines.get(this.ledger.inbox);if(!(!t||this.ledger.isConversation(e.id))){
for await(let i of this.ledger.walk(t,e.copiesFrom))if(e.copiesFrom=u(i),!(i.source?.timeline!==e.id||i.source.gone)){if(!this.#t(
e,i))return;this.ledger.put(this.ledger.change(t.id),{...pe(i,{}),source:{...i.source,gone:!0}})}}}};var ta=256,ia=256,Qs=1e3,sa=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],Li=class{constructor(e,t,i,r,n){
this.ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n}ledger;link;holes;resets;stream;subscribe(e){let t=e.
slice(0,ta),i=t.map(r=>{r.subscribed=!0;let n=r.fromNow?0:r.complete;return{timeline:r.id,after_seq_id:String(n),newest:r.
fromNow,digest:n?r.digest:""}});this.link.ask("subscribe",{subscribe:{timelines:i}},r=>{if(!r.done){this.link.pause(r.problem);
for(let n of t)n.subscribed=!1,this.ledger.change(n.id)}})}unsubscribe(e){this.link.unfollowed=this.link.unfollowed.filter(
t=>!this.ledger.timelines.get(t)?.subscribed),this.link.unfollowed.length===0&&e&&this.link.unfollow(e),this.link.unfollowed.
length>0&&this.link.ask("unsubscribe",{unsubscribe:this.link.unfollowed.shift()},()=>{})}ended(e,t){if(e.subscribed=!1,!e.
left){if(e.role&&!e.resubscribed&&t.title==="PERMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(
e,t),this.link.live||=e.unfollowable&&e.id===this.ledger.inbox}}pull(e){let t=e.reduce((a,l)=>Math.min(a,this.holes.pullAt(
l)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=e.slice(0,ia),r=i.map(a=>{let l=this.holes.missing(a);return this.
holes.forgetRevised(a),{timeline:a.id,after_seq_id:String(l[0].first-1),priority:sa[a.priority],only:l.map(d=>({first:String(
d.first),last:String(d.last)}))}});this.ledger.stats.pulls++;let n=qe(i),o={reader:this.ledger.config.user,limit:Qs,have:r};
this.link.ask("pull",{sync:o},async({sync:a,problem:l})=>{if(a)return this.#e(i,n,a);let d=i.find(({id:c})=>c===l?.metadata?.
timeline);if(!d)return this.link.pause(l);n(d.id)&&(l?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(this.
ledger.change(d.id))||(d.refused=this.link.failedFor(this.ledger.change(d.id),l)))})}async#e(e,t,i){this.resets.takeHistory(
i.history);let r=new Map(i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){if(!t(n.id))continue;let o=r.get(
n.id),a=this.ledger.change(n.id).floor;if(j(n))continue;await this.stream.raiseFloor(n,Math.max(m(o?.timeline?.first_seq_id),
m(o?.cursor?.floor_seq_id)));let l=o?.messages??[];await this.stream.fill(n,l,o?.previous_digest);for(let d of l)await this.
stream.take(n,{message:d});l.length===0&&n.floor===a&&!(o??i).has_more&&$(n)}}};var zt="a",ji=s=>"t"+s,Tt=(s,e)=>`m${s}${Ys(e)}`,Ue=(s,e)=>`s${s}${Ys(e)}`,Jt=s=>"p"+s,Ii=s=>"o"+Ys(s),Ys=s=>s.toString(
16).padStart(16,"0");async function Pe(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{try{let n=JSON.parse(r);if(n?.constructor!==
Object)throw new TypeError("no object");return n}catch(n){throw Mt(`the record ${JSON.stringify(i)} cannot be read`,n)}})}
function Mt(s,e){return new M("CORRUPT","the local store is damaged: "+s,{cause:e})}var qi=()=>new M("NEWER","the local \
store was written by a newer version");async function un(s,e,t){let[i]=await Pe(s,zt,zt),r=i??{layout:t.length,reader:e,
history:""},n=()=>({deletes:[],puts:new Map([[zt,JSON.stringify(r)]])});if(i||await s.commit(n()),r.reader!==e)throw new M(
"OTHER_ACCOUNT","the local store belongs to another account: "+r.reader);if(!(r.layout>=0&&r.layout<=t.length))throw qi();
for(let o of t.slice(r.layout)){r.layout++;let a=n();await o(s,a),await s.commit(a)}return r}var Ui=s=>s.commit({deletes:[
["","\uFFFF"]],puts:new Map});var ra=16,na=6e4,Qt=s=>({count:m(s?.count),last:m(s?.last_seq_id),read:m(s?.read_seq_id),unread:m(s?.unread),firstUnread:m(
s?.first_unread_seq_id)}),Ni=s=>({seq:s,at:0,reactions:[],replies:Qt()}),Fi=class{constructor(e){this.ledger=e}ledger;storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>na,n=i.slice(0,-ra).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!Ke(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=G(u(t));e.views.fresh.summaries=_(e.views.fresh.
summaries,i),xi(e,t),Nt(e,n=>!n.tag||ze(n,t)?n.gaps:_(n.gaps,i));let r=q(t);r&&B(t.sender)===this.ledger.config.user&&await this.#t(
e,u(t),r),ht(t)&&await this.#e(e,t)}async#e(e,{revises:t,attributes:i}){let r=G(u(t));e.views.unrevised=D(e.views.unrevised,
r),Nt(e,o=>Ke(o,{})||!ze(o,{attributes:i})?o.gaps:D(o.gaps,r));let n=await this.ledger.get(e,r.first);(!n||m(n.revision?.
revision)+1!==m(t.revision))&&Ti(e),xi(e,n),xi(e,{attributes:i})}readSummaries(e,{first:t,last:i}){return Pe(this.ledger.
store,Ue(e.id,t),Ue(e.id,i))}async changeSummary(e,t,i){if(!k(e.intervals,t))return;let r=Ue(e.id,t),n=this.ledger.batch.
puts.get(r),o=this.ledger.batch.deletes.some(([l,d])=>l<=r&&r<=d),a=Ni(t);n?a=JSON.parse(n):o||(a=(await this.readSummaries(
e,G(t)))[0]??a),await i(a),this.ledger.batch.puts.set(r,JSON.stringify(a))}#t(e,t,i){return e.views.reacted=t,this.changeSummary(
e,i.target,r=>t>r.at&&Xs(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,wished:a,reacted:l}=e.views;if(!(r<l)){
for(let d of t)this.ledger.deleteKey(Ue(e.id,d)),a.summaries=D(a.summaries,G(d)),k(o.summaries,d)&&k(e.intervals,d)&&(n.
summaries=_(n.summaries,G(d))),k(o.replies,d)&&(n.replies=_(n.replies,G(d)));for(let d of i){let c=(d.reactions??[]).map(
b=>({key:b.key,count:m(b.count),own:!!b.own})),h=Qt(d.replies);await this.changeSummary(e,u(d),b=>Object.assign(b,{at:r,
reactions:c,replies:h}))}}}async readBack(e,t,i,r,n){let o={messages:[],next:i.last,lacks:r,passed:0,uncounted:0},{gaps:a}=se(
e,t),l=se(e,{}).gaps,d=new Map;for(let c=1;o.next>=i.first;c++){let{next:h}=o,b=k(a,h)??k(l,h);if(b){o.next=b.first-1,c=
0;continue}if(o.lacks===0||!k(e.intervals,h))break;if(!d.has(h)){let ne=t.tag?c:Math.max(o.lacks,o.passed);for(let z of await this.
ledger.read(e,g(Jr(e.intervals,h,ne),h)))d.set(u(z),z)}let T=d.get(h),S=ze(t,T);if(!S&&o.passed>=n)break;S&&this.ledger.
isMessage(T)&&o.messages.push(T),o.next--,S&&(Ve(T)||t.tag)?o.lacks--:(o.passed++,S&&o.uncounted++)}return o.messages.reverse(),
o}async shownCount(e,t,i){if(!i||i.last<N(e))return Qt();let r={...i,read:Math.max(i.read,Mi(e,t))},n=Math.max(r.read+1,
N(e));if(i.unread===0||i.firstUnread>=n)return r;let o=await this.readBack(e,{tag:t},g(n,i.last),1/0,1/0),a=o.messages.filter(
l=>Ve(l)&&B(l.sender)!==this.ledger.config.user);return o.next>=n?r:{...r,unread:a.length,firstUnread:u(a[0])}}};function Xs(s,{
key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push({key:e,count:0,own:!1}),s.reactions=s.reactions.map(i=>i.
key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(i=>i.count>0)}var Ot=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=Y(e);return this.u32(t.length).raw(t)}async hash(e){return Te((await ct(new Uint8Array(this.#e))).
subarray(0,e))}},Pt=s=>new Ot(`tidemark timeline 1
`).raw(Y(s)).hash(16),St=s=>new Ot("").raw(Y(s)).hash(18);async function Qe(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>te(i,r)),t=new Ot(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(ut(s.
client_time)):t.raw([0]),t.raw(await ct(Hs(s.payload))).hash(32)}async function oa(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new Ot(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?ut(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await Qe(
e),32).raw([0]),r.hash(16)}async function Yt(s,e){let t=await oa(s,e).catch(()=>"");return!!t&&t===e.digest}var hn=ae(""),fn=Object.keys(hn),mn=[...fn,...Yr],Zs=256,Hi=(s=[],e)=>s.filter(t=>t!==e),er=(s,e)=>[...Hi(s,e),e].slice(
-Zs),$i=256,aa=1e4,Bi=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.settings="settings/"+e.user,
this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,
strangers:0};timelines=new Map;pending=new Set;setBack=0;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;#e=new Map;async load(){
let e=new Map((await Pe(this.store,"p","q")).map(t=>[t.timeline,t]));for(let t of await Pe(this.store,"t","u")){if(fn.some(
i=>typeof t[i]!=typeof hn[i]))throw Mt("a timeline lacks a field");e.has(t.id)&&(t.newest=e.get(t.id)),this.timelines.set(
t.id,wt(t,t))}}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&(e===Je||e===this.deviceInbox)}isConversation(e){
return e.startsWith(this.config.conversations||"conv/")}mayHaveDialog(e){return vi(e)&&!this.isFeed(e)}isSynced(e){return!!this.
account.token&&!!e.dialog?.exists}get reader(){return this.account.reader}change(e=""){let t=this.timelines.get(e);return t&&
this.touched.add(t),t}async create(e,t){let i=wt(ae(e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=await Pt(
e)),this.timelines.set(e,i),this.touched.add(i),i}begin(e){this.now=e,this.out={frames:[],events:[],changed:[]},this.batch=
{deletes:[],puts:new Map}}save(e){if(mn.every(i=>e[i]===e.saved?.[i]))return;let t=mn.filter(i=>e[i]!==void 0);e.saved=Object.
fromEntries(t.map(i=>[i,e[i]])),this.batch.puts.set(ji(e.id),JSON.stringify({...e.saved,newest:void 0}))}async commit(){
for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(Tt(e,i),JSON.stringify(r));return this.touched.clear(),this.#e.
clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.store.commit(this.batch),this.out}storeAccount(){this.
batch.puts.set(zt,JSON.stringify(this.account))}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){
this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.wake??e)}async read(e,t){let i=this.#e.get(e.id),r=[],
n;for(let o of pt(e.intervals,t))for(let a=o.first;a<=o.last;a++){let l=i?.get(a)??(n??=await this.#t(e.id,a,t.last)).get(
a);if(!l)throw Mt(`message ${a} of ${e.id} is missing`);r.push(l)}return r}async#t(e,t,i){let r=await Pe(this.store,Tt(e,
t),Tt(e,i));return new Map(r.map(n=>[u(n),n]))}async get(e,t){return k(e.intervals,t)&&(await this.read(e,g(t,t)))[0]}async shown(e,t){
return await this.get(e,t)??(u(e.newest)===t?e.newest:void 0)}put(e,t){if(this.#s(e,t))return;let i=u(t);this.#e.has(e.id)||
this.#e.set(e.id,new Map);let r=ht(t)||this.refersToConversation(t)?pe(t,{}):t;this.#e.get(e.id).set(i,r),this.#r(e,r),r===
t&&this.#i(t),e.intervals=_(e.intervals,g(i,i))}clusterMillis(e=this.now){return e-this.setBack+(this.account.offsetMillis??
0)}#i(e){let t=this.timelines.get(e.source?.timeline??"");!t||e.source?.gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),
le(t)&&this.change(t.id))}#r(e,t){let[i,r]=[u(t),u(e.newest)];!Ve(t)||this.isFeed(e.id)||i<r||i===r&&m(t.revision?.revision)<
m(e.newest?.revision?.revision)||(r>0||i===e.complete)&&(e.newest=t)}refersToConversation(e){return!!e.source&&this.isConversation(
e.source.timeline??"")}dropSummaries(e,t){let[i,r]=[Ue(e.id,t.first),Ue(e.id,t.last)];for(let n of this.batch.puts.keys())
i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.deletes.push([i,r]),e.views.fresh.summaries=D(e.views.fresh.summaries,t)}drop(e,t){
if(pt(e.intervals,t).length===0)return;e.intervals=D(e.intervals,t),this.dropSummaries(e,t),this.batch.deletes.push([Tt(
e.id,t.first),Tt(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>k(e.intervals,n)||i.delete(n))}isWithheld(e){return!!e.
withheld&&!this.refersToConversation(e)}#s(e,t){if(!this.isWithheld(t))return!1;let i=e.withheld;if(e.wanted=D(e.wanted,
g(u(t),u(t))),i.until=this.clusterMillis()+aa,t.source)return!0;let r=u(t.revises??t);return r>i.last&&Object.assign(i,{
last:r,millis:A(t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.intervals)for(let n=Math.max(t,r.first);n<=
r.last;n+=i,i=Math.min(2*i,$i))yield*await this.read(e,g(n,Math.min(r.last,n+i-1)))}storePreview(e){u(e.newest)<e.floor&&
(e.newest=void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(Jt(e.id),JSON.stringify(e.newest)):this.deleteKey(
Jt(e.id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.get(e,u(t)+1);return r&&(i=r.digest),(!i||
await Yt(i,t))&&(!n||Yt(t.digest??"",n))}damaged(e,t){this.stats.differences++,this.emit({kind:"damaged",timeline:e.id,to:t}),
$(e)}known(e){let t=this.change(e);return!t&&e!==Je&&this.stats.strangers++,t}isParticipation(e){return e.type==="tidema\
rk.participation"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){
return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith(
"mute/")))return this.timelines.get(i.slice(5))}setToken(e){this.account.token!==e&&(this.account.token=e,this.storeAccount())}setQuit(e,t){
!t&&!this.account.quit?.includes(e)||(this.account.quit=(t?er:Hi)(this.account.quit,e),this.storeAccount())}endRefusals(){
let e=Object.keys(vt);for(let t of this.timelines.values())e.some(i=>t[i])&&Object.assign(this.change(t.id),vt),t.audience?.
tooMany&&(this.change(t.id).audience={...t.audience,tooMany:void 0})}};var Wi=class s{constructor(e){this.ledger=e}ledger;up=!1;lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;dialogs=!1;changed=!1;modern=!1;unfollowed=[];pausedUntil=ye;outboxPausedUntil=ye;grants=0;knowsTags=!1;tagsAt=ye;knowsWithheld=!1;acceptsWithheld=!1;connect(e){
Object.assign(this,new s(this.ledger)),this.up=!0,this.knowsWithheld=!!e.knows_withheld,this.dialogs=!!e.knows_dialogs,this.#e(
!!e.knows_tags)}async takeAnswer(e){let t=this.waiting.get(m(e.id));this.waiting.delete(m(e.id)),await t?.(e)}hasWholeInbox(){
let e=this.ledger.timelines.get(this.ledger.inbox);return this.live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{
grants:r}=this;this.busy.add(e),this.waiting.set(++this.lastId,async o=>{this.busy.delete(e),await i(o),this.grants!==r&&
this.ledger.endRefusals()});let n=this.acceptsWithheld&&(t.sync??t.read)&&{accept_withheld:!0};this.ledger.out.frames.push(
{id:String(this.lastId),...t,...n})}pause(e){if(e?.title==="WITHHELD"&&this.knowsWithheld&&!this.acceptsWithheld){this.acceptsWithheld=
!0;return}this.pausedUntil=Math.max(this.pausedUntil,this.ledger.now+(e?.retry_after_millis||1e3))}pauseOutbox(e){if(e?.
title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return this.pause(e);let t=this.ledger.now+(e.retry_after_millis||
1e3);this.outboxPausedUntil=Math.max(this.outboxPausedUntil,t)}failedFor(e,t){if(t?.title==="DIVERGED")$(e);else if(t?.title===
"HISTORY_CHANGED")this.greeted=!1,this.pause(t);else if(E(t))this.pause(t);else return this.ledger.emit({kind:"refused",
timeline:e.id,reason:t?.title??""}),!0;return!1}relist(){this.ledger.setToken(),this.listed=!1}resync(){this.changed=!0}setMissed(e){
e&&this.relist(),!!this.ledger.account.missed!==e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){
let i=this.ledger.account.forgotten??[];t!==i.includes(e)&&(t?i.length<Zs?this.ledger.account.forgotten=[...i,e]:this.relist():
this.ledger.account.forgotten=i.filter(r=>r!==e),this.ledger.storeAccount())}doubtCursors(){this.listed&&=this.dialogs}unfollow(e){
e.subscribed&&this.up&&this.unfollowed.push(e.id),e.subscribed=!1}hasTags(){return this.up&&this.knowsTags&&this.ledger.
now>=this.tagsAt}#e(e){this.knowsTags=e,!!this.ledger.account.mentions!==e&&(this.ledger.account.mentions=e,this.ledger.
storeAccount(),e&&this.relist())}};var da=200,la=256,Gi=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}ledger;link;stream;#e;reset(){this.#e=
void 0}hiddenReader(){return this.ledger.config.user+"#tidemark.hidden"}async clear(e,t){let i=Math.max(e.complete,u(e.newest))+
1;i>e.floor&&(e.cleared=i,e.clearedTo=i,zs(e),await this.stream.raiseFloor(e,i)),t&&(e.hiddenAt=e.floor,e.hiding=!0)}takeHidden({
timeline:e="",floor_seq_id:t}){let i=this.ledger.timelines.get(e);i&&m(t)>(i.hiddenAt??0)&&(this.ledger.change(e).hiddenAt=
m(t))}async takeReceipt(e){let t=e.receipt;if(t.reader===this.hiddenReader())return this.takeHidden(t);if(t.reader===this.
ledger.config.user){let i=this.ledger.change(t.timeline),r=m(t.read_seq_id);i&&(r<i.readAcked||i.movedBack&&r>i.read)&&(i.
stale=!0,i.overtaken=!0),i?await this.takeMarks(i,r,m(t.floor_seq_id)):this.link.doubtCursors()}this.ledger.emit({kind:"\
news",frame:e})}async takeMarks(e,t,i){e.rewound||(e.readAcked=Math.max(e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,
e.overtaken=!0)),await this.stream.raiseFloor(e,i)}ack(e,t){let{user:i}=this.ledger.config,r={"ack stored":this.ledger.reader,
"ack read":i,hide:this.hiddenReader()}[e],n=e==="ack read"&&!!t[0].rewound,o=t.filter(c=>e!=="ack read"||!!c.rewound===n).
slice(0,la),a=qe(o),l=o.map(c=>ca(c,e)),d={reader:r,partial_success:!0,items:l,...n&&{rewind:n}};this.link.ask(e==="hide"?
"ack read":e,{ack:d},c=>{if(!c.ack&&(e!=="hide"||E(c.problem)))return this.link.pause(c.problem);let h=new Map(c.ack?.failed?.
map(b=>[b.timeline,b.error?.reason]));for(let[b,T]of o.entries())e!=="ack stored"&&this.link.dialogs&&!h.has(T.id)&&this.#t(
T.id),a(T.id)&&(this.ledger.change(T.id),h.has(T.id)?(T.unackable||=h.get(T.id)!=="TIMELINE_NOT_FOUND",h.get(T.id)!=="PE\
RMISSION_DENIED"&&$(T)):T.unackable||ua(T,e,l[b],n))})}#t(e){let t=this.ledger.change(e);!t||!this.ledger.mayHaveDialog(
e)||(t.uncounted=!0,(!t.dialog?.exists||t.dialog.markedUnread&&t.unsent?.markedUnread===void 0)&&this.link.resync())}isAckDue(){
return this.#e??=this.ledger.now+da,this.ledger.now<this.#e?(this.ledger.wakeAt(this.#e),!1):(this.#e=void 0,!0)}};function pn(s,e){
Math.min(e,s.complete)<=s.read||(s.read=Math.min(e,s.complete),s.uncounted=!0,zs(s))}function gn(s,e){e>s.read||(s.read=
e-1,s.readAcked=Math.min(s.readAcked,s.read),s.rewound=!0,s.uncounted=!0)}function ca(s,e){if(e==="ack stored")return{timeline:s.
id,delivered_seq_id:String(s.complete)};if(e==="hide")return{timeline:s.id,floor_seq_id:String(s.hiddenAt)};let t={timeline:s.
id};return(s.rewound||s.read>s.readAcked)&&(t.read_seq_id=String(s.read)),!s.rewound&&s.cleared&&(t.floor_seq_id=String(
s.cleared)),t}function ua(s,e,t,i){let r=m(t.read_seq_id),n=m(t.floor_seq_id);e==="ack stored"?s.delivered=Math.max(s.delivered,
Math.min(m(t.delivered_seq_id),s.complete)):e==="hide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):(s.readAcked=Math.max(s.readAcked,
Math.min(r,s.read)),i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=r),n>=(s.cleared??0)&&(s.cleared=void 0))}var Vi=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}ledger;index;link;markTagRead(e,t,i){let r=this.ledger.
timelines.get(e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=Math.max(r.views.sentMarks.
get(t)??0,se(r,{tag:t}).count?.read??0);n<=Math.max(Mi(r,t),o)||(Bt(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.
unsentTags??[],{tag:t,read:n}])}sendTagMarks(e){let{turn:t}=e,i=e.unsentTags.slice(0,$s),r=i.map(({tag:o,read:a})=>({tag:o,
read_seq_id:String(a)})),n={user:this.ledger.config.user,partial_success:!0,updates:[{timeline:e.id,read_tags:r}]};this.
link.ask("ack read",{update_dialogs:n},async({update_dialogs:o,problem:a})=>{let l=a?.title??o?.failed?.[0]?.error?.reason;
ge(a)?this.link.tagsAt=this.ledger.now+6e4:!o&&E(a)?this.link.pauseOutbox(a):e.turn===t&&await this.#e(this.ledger.change(
e.id),i,l)})}async#e(e,t,i){if(i&&this.ledger.emit({kind:"refused",timeline:e.id,reason:i}),i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),await this.index.changeSummary(e,Ee(r),async a=>{a.replies=
await this.index.shownCount(e,r,a.replies)});let o=se(e,{tag:r});o.count?.count&&this.index.storeSelection(e,{...o,count:await this.
index.shownCount(e,r,o.count)})}Bt(e,r=>!t.includes(r)),yt(e)}};var Ki="REVISION_CONFLICT",ce="DIVERGED",At="PARTICIPANTS_CHANGED",Ye=s=>!s.reason&&(s.state==="queued"||s.state==="unkn\
own"),Se=s=>s.kind==="append"||s.kind==="edit",Xt=s=>!!s.restored&&Se(s)&&Ye(s);var bn=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,zi=class{constructor(e){this.ledger=
e}ledger;operations=[];#e=!1;async load(){this.operations=await Pe(this.ledger.store,"o","p");for(let e of this.operations){
if(!this.ledger.timelines.has(e.timeline))throw Mt("an operation lacks its timeline");e.state==="sending"&&Object.assign(
e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;return this.#e=!1,e}operation(e,t){return this.operations.
find(i=>i.timeline===e&&i.id===t)}nextOrder(){return(this.operations.at(-1)?.order??0)+1}enqueue(e){let{kind:t,id:i,timeline:r,
target:n=0,type:o="",payload:a="",attributes:l,clientTime:d=""}=e,c={kind:t,id:i,timeline:r,target:n,type:o,payload:a,attributes:{
...l},clientTime:d,order:this.nextOrder(),state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.now,maybe:!1};
return e.expectedRevision!==void 0&&(c.expectedRevision=e.expectedRevision),this.operations.push(c),this.setState(c,"que\
ued"),c}storeOperation(e){this.ledger.batch.puts.set(Ii(e.order),JSON.stringify(e))}setState(e,t){e.state=t,t==="sent"&&
this.#i(e),t==="sent"&&Se(e)&&(e.expiresMillis=Oe(this.ledger.timelines.get(e.timeline),this.ledger.clusterMillis()),e.expiresMillis||
delete e.expiresMillis),this.#r(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,operation:{
...e}})}requeue(e){return this.setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?"unkno\
wn":"rejected")}remove(e){this.operations=this.operations.filter(t=>t!==e),e.state!=="sent"&&this.#r(e),this.ledger.deleteKey(
Ii(e.order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async echo(e,t){let i=this.operation(
e.id,t.message_id);i&&i.state!=="sent"&&(i.maybe||i.state==="sending")&&t.sender===this.ledger.reader&&await ma(i,t)&&(i.
seqId=u(t),i.reason="",delete i.detail,Se(i)&&tr(e),this.setState(i,"sent")),this.forgetSent(e)}forgetSent(e){for(let t of this.
operations)t.timeline===e.id&&t.state==="sent"&&t.seqId<=e.complete&&this.remove(t)}resendSent(){for(let e of this.operations)
e.state==="sent"&&(e.seqId=0,e.maybe=!0,this.requeue(e))}disconnect(){for(let e of this.operations)e.state==="sending"&&
(e.maybe=!0,this.requeue(e))}expire(){let{maxAttempts:e=0,maxAgeMillis:t=0}=this.ledger.config;for(let i of this.operations.
filter(Ye)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||t>0&&this.ledger.now>=r?this.end(i,"GAVE_UP"):t>0&&this.ledger.wakeAt(
r)}}async retry(e,t){let i=this.operation(e,t);!i?.reason||i.reason===ce||(i.reason===Ki&&(i.expectedRevision=await this.#t(
i)),delete i.detail,delete i.restored,this.requeue(Object.assign(i,{reason:"",attempts:0,sinceMillis:this.ledger.now})))}async prepareEdit(e){
let t={...e},i=await this.ledger.shown(this.ledger.timelines.get(t.timeline),t.target);i?.silent&&(t.attributes={[gt]:"",
...t.attributes});let r=this.operations.filter(n=>n.kind==="edit"&&n.timeline===t.timeline&&n.target===t.target&&!n.reason);
return t.attributes={[Le]:(r.at(-1)??i)?.attributes?.[Le]??"",...t.attributes},H(t).length===0&&delete t.attributes[Le],
this.ledger.config.overwritingEdits||(t.expectedRevision??=await this.#t(t)),t}async#t(e){let t=await this.ledger.shown(
this.ledger.timelines.get(e.timeline),e.target),i=this.operations.filter(r=>r.state==="sent"&&bn(r,e));return t&&Math.max(
m(t.revision?.revision),...i.map(r=>r.expectedRevision+1))}#i(e){for(let t of this.operations)!bn(e,t)||t.order<=e.order||
t.state!=="queued"||t.expectedRevision===e.expectedRevision&&(t.expectedRevision++,this.ledger.batch.puts.set(Ii(t.order),
JSON.stringify(t)))}queuedMute(e){let t=i=>!i.reason&&i.state!=="sent"&&this.ledger.mutedBy(i)===e;return this.operations.
filter(t).map(bt).at(-1)}#r(e){let t=this.ledger.mutedBy(e);!t||e.state==="sending"||(this.#e=!0,e.state==="sent"&&(!this.
ledger.account.token||t.dialog?.exists&&!e.maybe)&&(this.ledger.change(t.id).dialog=be(t.dialog,bt(e))))}};async function ma(s,e){
if(s.target!==u(e.revises))return!1;let t=pe({sender:e.sender,client_time:s.clientTime},s);return s.kind!=="append"||await Qe(
e)===await Qe(t)}function tr(s){s.audience?.outdated||(s.audience={...s.audience,outdated:!0})}var ha=400,Ji=s=>!!(s.role||s.left||s.audience?.exists),Qi=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}ledger;link;outbox;#e=new Map;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){
this.#e.clear()}wrote(e,t){let i=e.audience??{},r=t?.inboxes?m(t.recipients_version):0;if(r>0&&r!==i.version){this.ledger.
change(e.id).audience={exists:!0,version:r,outdated:!0};return}let n=r===0||!i.hash;n!==!!i.outdated&&(this.ledger.change(
e.id).audience={...i,outdated:n})}needsAudience(e){return this.link.modern?Ji(e)&&e.audience?.outdated&&!e.audience.tooMany&&
!this.#e.has(e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&Xt(t)):!1}askAudience(e){let{turn:t}=e,i={timeline:e.
id,page_size:ha};this.link.ask("audience",{list_participants:i},async({list_participants:r,problem:n})=>{!r&&E(n)?(this.
link.greeted=!1,this.link.pause(n)):e.turn===t&&e.doubt!==x.Restored&&await this.#t(this.ledger.change(e.id),r)})}async#t(e,t){
let i=await fa(t),r=this.outbox.operations.filter(o=>o.timeline===e.id&&Xt(o)),n=e.audience?.hash?e.audience.hash===i:!r.
some(o=>o.maybe);for(let o of r)delete o.restored,n?this.outbox.storeOperation(o):this.outbox.end(o,At);e.audience={...e.
audience,hash:i,tooMany:!i,outdated:this.#e.has(e)},m(t?.conversation?.count)>0&&!t?.conversation?.fan_out&&(e.audience.
version=0)}doubtAudiences(){for(let e of this.outbox.operations){let t=this.ledger.timelines.get(e.timeline);!Se(e)||e.reason||
!Ji(t)||((e.maybe||e.state==="sending")&&tr(t),e.restored=!0,this.outbox.storeOperation(e))}for(let e of this.ledger.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function fa(s){
if(!s||s.next_page_token)return"";let e=(s.participants??[]).map(t=>`${t.user} ${m(t.first_seq_id)} ${A(t.joined_at)}
`);return St(e.join("")||String(m(s.recipients_version)))}var Yi=(s,e)=>B(e?.sender)===s.config.user,Xi=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n}ledger;outbox;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){let{t}=this,i=u(
e.revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,m(e.revises.revision)-1),!(!e.revises.redacted||!Yi(this.ledger,
e)||i<this.first||k(t.intervals,i))&&this.recalls.push({...await Zi(this.ledger,t,i),reason:i>this.equal?ce:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=Yi(this.ledger,e)&&q(e);if(o&&(this.writes=this.writes.filter(
b=>Ge(b)!==o.target||q(b)?.key!==o.key)),r<=i&&u(e.revision)<=i)return;if(e.revision?.redacted){if(!Yi(this.ledger,e)&&!Yi(
this.ledger,n))return;r<=i?this.recalls.push(await Zi(this.ledger,t,r)):this.#i(e);return}let{type:a,payload:l,attributes:d}=e,
c=Oe(t,A(e.server_time)),h={timeline:t.id,type:a,payload:l,attributes:d,maybe:!0,restored:Ji(t),expiresMillis:c};if(r>i&&
e.sender===this.ledger.reader)this.writes.push({...h,kind:"append",id:e.message_id,clientTime:e.client_time});else if(r<=
i&&n?.sender===this.ledger.reader){let b=this.ledger.config.overwritingEdits?void 0:this.#t.get(r)??0;this.writes.push({
...h,kind:"edit",id:n.message_id,target:r,expectedRevision:b})}}#i(e){this.writes=this.writes.filter(t=>t.id!==e.message_id),
e.sender!==this.ledger.reader&&(this.t.recalled=er(this.t.recalled,e.message_id))}async adapt(e){let{equal:t}=this,i=await this.
ledger.get(this.t,e.target);if(!i||e.reason===ce)return;if(e.target>t&&e.kind==="recall")return this.#i(i),this.outbox.remove(
e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),n=this.#t.get(
e.target);if(e.target>t&&r)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.outbox.remove(e);else if(e.
target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)return;e.expectedRevision=
n+Math.max(0,e.expectedRevision-m(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function Zi(s,e,t){return{
kind:"recall",id:await St(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var es=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;async lostOperations(e,t,i){let r=new Xi(this.ledger,
this.outbox,e,t,i),n=(await this.ledger.read(e,g(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>
0&&await r.takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline===
e.id&&o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o);for(let o of r.writes)Ge(o)>t&&(o.reason=ce);return[
...r.recalls,...r.writes.filter(o=>!this.ledger.hasPassed(o.expiresMillis))]}rewindOutbox(e,t){for(let i of this.outbox.
operations)i.timeline!==e.id||i.state==="sending"||i.reason===ce||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.
outbox.end(i,ce));this.rewindTags(e,t)}rewindTags(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state===
"sending"||i.reason===ce||Ge(i)>t&&this.outbox.end(i,ce);Bt(e,i=>i.read<=t),e.expired=e.expiredMillis=void 0,ki(e),this.
ledger.dropSummaries(e,g(1))}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===e.id&&Ye(n)&&t.length>
0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=!!n.maybe,n.expiresMillis&&
(o.expiresMillis=n.expiresMillis),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(o,n.reason||i):this.outbox.requeue(
o)}for(let n of r){let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.outbox.operations.push(n),this.outbox.
requeue(n)}}async recallAgain(e,t){e.recalled?.includes(t.message_id)&&(e.recalled=Hi(e.recalled,t.message_id),t.revision?.
redacted||this.repeat(e,[await Zi(this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.ledger.account.quit??[])if(this.
ledger.timelines.get(e)?.listed){if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.ledger.account.restored){
let t=await St(`${this.ledger.reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,g(1,t-1))).find(n=>A(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),At)}};var pa=8,ga=131072,ts=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}ledger;link;outbox;audiences;sendOutbox(){
let e=this.link.outboxPausedUntil;if(this.ledger.now<e)return this.ledger.wakeAt(e);let t=this.outbox.operations.filter(
r=>r.state==="sending"),i=new Set(t.map(r=>r.timeline));for(let r of this.outbox.operations){let n=this.ledger.timelines.
get(r.timeline),o=n.doubt!==x.NoDoubt&&!n.refused&&!n.left;if(!Ye(r)||o||i.has(n.id))continue;if(r.kind==="leave"&&!this.
link.modern){this.outbox.end(r,"UNSUPPORTED");continue}if(!this.link.knowsTags&&q(r)){this.outbox.end(r,"UNSUPPORTED");continue}
if(Xt(r)){n.left||n.refused||!this.link.modern?this.outbox.end(r,At):i.add(n.id);continue}let a=t.reduce((l,d)=>l+jt(d.payload),
jt(r.payload));if(t.length>=pa||t.length>0&&a>ga)return;t.push(r),i.add(n.id),r.attempts++,this.outbox.setState(r,"sendi\
ng"),this.#e(n,r)}}#e(e,t){Se(t)&&this.audiences.countWrites(e,1),this.link.ask("outbox",this.#t(t),i=>{let r=this.ledger.
timelines.get(e.id)!==e;Se(t)&&!r&&(this.audiences.countWrites(e,-1),this.ledger.pending.add(e),i.problem||this.audiences.
wrote(e,i.append)),this.#i(t,i)})}#t(e){if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[this.ledger.
config.user]}};let t={timeline:e.timeline,message_id:e.id,sender:this.ledger.reader},i={type:e.type,payload:e.payload,attributes:e.
attributes};if(e.kind==="append")return{append:{...t,...i,client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let r=e.
kind==="edit"?{content:i}:{redact:!0},n=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{
revise:{...t,seq_id:String(e.target),...r,...n}}}#i(e,{append:t,revise:i,set_participants:r,problem:n}){if(e.state!=="se\
nding")return;let o=u(t??i),a=ge(n)&&H(e).length>0;if(r)this.ledger.setQuit(e.timeline,!0),this.outbox.setState(e,"sent"),
this.outbox.remove(e);else if(ba(e,n))this.outbox.remove(e);else if(o>0){let l=this.ledger.change(e.timeline);e.seqId=o,
l.announced=Math.max(l.announced,o),this.outbox.setState(e,"sent"),this.outbox.forgetSent(l)}else E(n)&&!a?(e.maybe||=n?.
retry_after_millis===void 0||n.title==="OUTCOME_UNKNOWN",this.link.pauseOutbox(n),this.outbox.requeue(e)):(e.maybe&&=n?.
title!=="MESSAGE_ID_CONFLICT"&&n?.title!==Ki,n?.detail&&(e.detail=n.detail),this.outbox.end(e,n?.title??""))}};function ba(s,e){
return!!s.restored&&s.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}var ya=900,is=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}ledger;link;restore;holes;resets;stream;#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await Pt(e.id)]]);e.complete>
0&&e.digest&&t.set(e.complete,e.digest);let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.
intervals[0]?.first??1/0;for(let l=0,d=e.complete+1;d>r;l=Math.max(1,2*l)){d=Math.max(e.complete-l,r);let c=await this.ledger.
get(e,d);c&&t.set(d,c.digest)}let n=this.#e.get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/ya)+1;for(let[
l,d]of o.entries())(l%a===0||l===o.length-1)&&t.set(u(d),d.digest);return[...t].sort(([l],[d])=>l-d).map(([l,d])=>({seq_id:String(
l),digest:d}))}#i(e,t){let i=m(t.equal_to_seq_id),r=Math.max(1,m(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:m(
t.differs_at_seq_id)},o=this.#e.get(e),a=n.first!==o?.first||n.last!==o.last,l=pt(e.intervals,{first:Math.max(i+1,r),last:n.
last-1}),d=ir(e,t)&&a&&l.length>0;return this.#e.set(e,d?n:void 0),d}async verify(e){let t=await this.#t(e),{announced:i,
complete:r,turn:n}=e;this.link.ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==
n||this.ledger.change(e.id).complete!==r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let l=a?.
title==="TIMELINE_NOT_FOUND";!o&&!l&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&
await this.#r(e,o,l,i)})}async#r(e,t,i,r){if(e.id===this.ledger.inbox&&e.doubt===x.Restored){let n=t?ir(e,t):i,o=m(t?.timeline?.
first_seq_id),a=m(t?.equal_to_seq_id),l=Math.max(a,o>=e.floor?o-1:0);await this.#o(e,a,n?l:e.complete,n)}i?await this.#n(
e,r):t?await this.#s(e,t,r):await this.stream.raiseFloor(e,e.complete+2),e.doubt===x.Restored&&this.restore.rewindTags(e,
m(t?.equal_to_seq_id)),e.doubt=x.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#s(e,t,i){if(e.fromNow)
return;let r=m(t.timeline?.first_seq_id),n=m(t.timeline?.last_seq_id),o=m(t.equal_to_seq_id);if(o===0&&await this.restore.
keepUnverified(e,r),e.lostAfterMillis=void 0,ir(e,t)){let a=k(e.intervals,e.complete),l=a?a.first-1:e.complete;e.selections&&
o>0&&(l=o);let d=Math.min(Math.max(o,l),n);this.ledger.stats.differences++,this.ledger.emit({kind:"diverged",timeline:e.
id,from:e.complete,to:d});let c=await this.restore.lostOperations(e,o,r);await this.resets.rewind(e,o,d),this.restore.rewindOutbox(
e,o),this.restore.repeat(e,c)}else e.doubt===x.Restored&&this.restore.repeat(e,await this.restore.lostOperations(e,e.complete,
r));e.complete>0&&!k(e.intervals,e.complete)&&(e.digest=""),e.doubt===x.Restored&&(this.holes.unpark(e),await this.resets.
refetchRevised(e,e.complete),kt(e),va(e,o,r),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,this.resets.beginAnew(
e)),e.announced===i&&(this.holes.unpark(e),e.announced=e.complete),e.announced=Math.max(e.announced,n),await this.stream.
raiseFloor(e,r)}async#n(e,t){e.complete===0&&e.role&&this.ledger.emit({kind:"deleted",timeline:e.id,from:0}),await this.
resets.vanished(e,t),e.role&&await this.stream.depart(e)}async#o(e,t,i,r){let n=A((await this.ledger.get(e,i))?.server_time)||
+r;for(let o of this.ledger.timelines.values()){let a=o.left&&o.leftAt||1/0;o.doubt!==x.Restored||this.ledger.isFeed(o.id)||
a<=t||(this.ledger.change(o.id).leftAt=void 0,n&&a>i&&(o.lostAfterMillis=Math.min(n,o.lostAfterMillis??n)))}this.link.relist()}};
function ir(s,e){let t=m(e.differs_at_seq_id);return t>0&&t<=s.complete||m(e.timeline?.last_seq_id)<s.complete}function va(s,e,t){
s.floor=Math.min(s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=e+1?(s.cleared=s.clearedTo,s.floor=Math.max(s.floor,s.
clearedTo),s.hiddenAt===s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,s.hiddenAsked=!1,s.hiding||(s.hiddenAt=void 0)}function P(s,e,t){if(!s)throw new M("INVALID_ARGUMENT",`${e} ${t}`)}function Xe(s,e,t){P(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),P(Y(e).length<=t,s,`must have at most ${t} bytes`)}function Zt(s,e,t){P(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),Xe(s,e,t)}var sr=s=>Zt("timeline",s,320),yn=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&Y(s).length<=320;function W(s,e){P(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}
function vn({user:s,device:e,maxBehind:t=0}){Zt("user",s,255),P(!/#|^_|^role:/.test(s),"user",'must not contain "#", or \
begin with "_" or "role:"'),Zt("device",e,64),Zt("user#device",`${s}#${e}`,255),W("maxBehind",t)}function wn(s){let{kind:e,
id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:l,expectedRevision:d}=s;sr(i),Zt("message_id",t,255),
Xe("type",n??"",255),P(jt(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.entries(a??{}).flat();for(let ne of[
...c,c.join("")])Xe("attributes",ne,4096);P(a?.[""]===void 0,"attributes","must not have an empty key"),Ze("tags",Gs(a));
let h=e==="append"&&a?.[gt]!==void 0;P(h||!q(s),"tags","has a reaction, which must be a silent append"),P(!l||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(l)&&!isNaN(Date.parse(l)),"client_time","must be in RFC 3339"),W("target",r);let T=e==="edit"||e==="recall",S=T?r>0:
(e==="append"||e==="leave")&&r===0;P(S,"kind","must be append or leave without a target, or edit or recall with one"),d!==
void 0&&(P(T,"expectedRevision","goes with an edit or a recall only"),W("expectedRevision",d))}function Ze(s,e){let t=Ws(
e);P(!t,s,t??"")}var wa=9223372036854,ka=1024,xa=100,ss=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}ledger;link;outbox;dialogs;#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;P(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),P(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=Number.isInteger(r)&&r>=0&&r<=
wa;P(n,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");let o=Ut(i.unsent,t);if(!ie(t.attributes))
return o;P(t.attributes[""]===void 0,"attributes","must not have an empty key");let a=Object.entries(be(i.dialog,o).attributes??
{}).flat();for(let l of[a,kn(e,o).remove_attributes])for(let d of[...l,l.join("")])Xe("attributes",d,ka);return o}replaceMute(e){
let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=ie({...t.unsent,muted:void 0,mutedUntilMillis:void 0}))}#i(e){
if(e.left)return{};let t=ie(be(be(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??{};return!t.mutedUntilMillis||
t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.now?this.#e=Math.min(this.#e,t.mutedUntilMillis):t.muted=t.mutedUntilMillis=
void 0),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=
1/0;for(let t of this.ledger.timelines.values()){let i=this.#i(t);(i.muted!==t.muted||i.mutedUntilMillis!==t.mutedUntilMillis)&&
this.ledger.change(t.id)}}}settleDialog(e){let{muted:t,mutedUntilMillis:i,pinned:r,markedUnread:n,attributes:o,hiddenBefore:a=0}=this.#i(
e);Object.assign(e,{muted:t,mutedUntilMillis:i,pinned:r,markedUnread:n});let l=ie(o);JSON.stringify(l)!==JSON.stringify(
e.dialogAttributes)&&(e.dialogAttributes=l),e.listed||=this.ledger.isSynced(e)&&!e.left,e.hidden=Math.max(e.hiddenAt??0,
a)>=N(e)&&!e.newest&&e.unread===0||void 0}mayUpdate(e){return this.link.dialogs&&!e.unsettable&&!$t(e)&&!this.outbox.queuedMute(
e)}updateDialogs(e){let t=e.slice(0,xa).map(n=>[n,n.unsent]),i=qe(e),r={user:this.ledger.config.user,partial_success:!0,
updates:t.map(([n,o])=>kn(n.id,o))};this.link.ask("ack read",{update_dialogs:r},({update_dialogs:n,problem:o})=>{if(ge(o))
return this.dialogs.fallBack();if(!n&&E(o))return this.link.pauseOutbox(o);for(let[a,l]of t){let d=o?.title??n?.failed?.
find(c=>c.timeline===a.id)?.error?.reason;this.ledger.change(a.id)===a&&(!d||i(a.id))&&this.#r(a,l,d)}})}#r(e,t,i){if(i?
this.ledger.emit({kind:"refused",timeline:e.id,reason:i}):e.dialog=be(e.dialog,t),!i&&t.mutedUntilMillis&&this.link.resync(),
i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=Xr(e.unsent,i&&t.attributes?{attributes:t.attributes}:t)}};function kn(s,e){
return{timeline:s,muted:e.muted,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:be({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(t=>!e.attributes[t]).
sort(te)}}var Ta=1024,Ma={quiet:100,age:1e3},Oa={quiet:500,age:5e3},Pa=64,rs=class{constructor(e){this.ledger=e}ledger;#e=new WeakMap;#t=0;#i=new WeakMap;#r(e){
return this.#e.has(e)||this.#e.set(e,{parked:new Map,since:ye,lastPush:ye}),this.#e.get(e)}park(e,t){let i=this.#r(e),r=i.
parked.get(u(t.message));i.lastPush=this.ledger.now,!(r?!r.derived:this.#t>=Ta)&&(i.parked.set(u(t.message),t),r||this.#t++)}takeNext(e){
let t=this.#e.get(e)?.parked,i=t?.get(e.complete+1);return t?.delete(e.complete+1)&&this.#t--,i}settle(e){if(e.announced<=
e.complete&&!this.#e.has(e))return;let t=this.#r(e);e.announced<=e.complete?t.since=ye:t.since===ye&&(t.since=t.lastPush=
this.ledger.now)}noteRevised(e,t){this.#i.set(e,(this.#i.get(e)??new Set).add(t))}wasRevised(e,t){return!!this.#i.get(e)?.
has(t)}forgetRevised(e){this.#i.delete(e)}unpark(e,t=1/0){let i=this.#e.get(e)?.parked;for(let r of i?.keys()??[])r<=t&&
i.delete(r)&&this.#t--}missing(e){let t=Pi(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#r(e).parked].sort(([o],[a])=>o-
a))n||(t=_(t,g(i,r-1)),i=r+1);return _(t,g(i,e.announced)).slice(0,Pa)}pullAt(e){let{quiet:t,age:i}=e.priority===L.OnScreen?
Ma:Oa,{lastPush:r,since:n}=this.#r(e);return e.wanted.length>0?ye:Math.min(r+t,n+i)}};var ns=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}ledger;link;outbox;audiences;restore;holes;beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,Ht),e.overtaken=
!0}readmit(e){this.beginTurn(e),e.left&&e.doubt===x.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.dropped&&
(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=Ft(),e.stale=!0,e.unseen=!0}settleLeft(e){this.holes.unpark(e),e.announced=
e.complete,e.wanted=[],Object.assign(e,Wt),e.stale=!1;for(let t of this.outbox.operations)t.timeline===e.id&&t.state==="\
sent"&&this.outbox.remove(t)}forget(e){for(let t of this.outbox.operations)t.timeline===e.id&&(t.state==="sending"&&(t.state=
"unknown"),this.outbox.remove(t));this.ledger.drop(e,g(1)),this.holes.unpark(e),this.link.unfollow(e),e.turn++,this.link.
setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(ji(e.id)),this.ledger.deleteKey(Jt(e.id)),this.ledger.timelines.
delete(e.id),this.ledger.pending.delete(e)}takeHistory({cluster_id:e="",epoch:t=0}={}){let i=`${e}/${t}`;if(i!==this.ledger.
account.history){if(this.ledger.account.history){this.ledger.emit({kind:"history_changed"});for(let r of this.ledger.timelines.
keys()){let n=this.ledger.change(r);n.doubt=x.Restored,n.dialog&&={...n.dialog,hiddenBefore:0},this.holes.unpark(n)}this.
audiences.doubtAudiences(),this.outbox.resendSent(),this.ledger.account.restored=!!this.ledger.account.quit?.length||void 0,
(this.ledger.account.restored||this.link.dialogs)&&this.link.relist()}this.ledger.account.history=i,this.ledger.storeAccount()}}beginAnew(e){
e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==this.ledger.inbox,e.subscribed=e.unackable=!1}async vanished(e,t){e.complete>
0&&this.ledger.emit({kind:"deleted",timeline:e.id,from:e.complete}),e.left&&await this.restore.keepUnverified(e,e.complete+
1);let i=e.announced;for(let n of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[n]=void 0;e.clearedTo=void 0;
let r=e.doubt===x.Restored&&!e.left?await this.restore.lostOperations(e,0,1):[];await this.rewind(e,0,0),this.restore.rewindOutbox(
e,0),this.restore.repeat(e,r.filter(n=>n.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,i!==t&&(e.
announced=i)}async refetchRevised(e,t){if(e.id!==this.ledger.inbox)for(let i of await this.ledger.read(e,g(1))){if(i.source||
u(i.revision)<=t)continue;let r=g(u(i),u(i));this.ledger.drop(e,r),e.wanted=_(e.wanted,r)}}async rewind(e,t,i){this.ledger.
drop(e,g(t+1)),await this.refetchRevised(e,t),kt(e),(e.cleared??0)>i+1&&(e.cleared=void 0),(e.hiddenAt??0)>i+1&&(e.hiddenAt=
void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=e.announced=i,e.digest=i===0?await Pt(e.id):(await this.ledger.get(
e,i))?.digest??"";for(let r of["read","readAcked","delivered","consumed"])e[r]=Math.min(e[r],i);e.floor=Math.min(e.floor,
i+1),e.wanted=D(e.wanted,g(i+1)),this.beginAnew(e)}};var Sa=(s,e)=>s&&e?ut(s)===ut(e):!s&&!e,os=class{constructor(e,t,i){this.ledger=e;this.link=t;this.holes=i}ledger;link;holes;async revise(e,t){
let i=t.revises,r=await this.ledger.shown(e,u(i)),n=k(e.intervals,u(i));!n&&this.link.busy.has("pull")&&this.holes.noteRevised(
e,u(i));let o=i.redacted||!(i.superseded||i.gone||i.compacted);if(!r||!o||m(r.revision?.revision)>m(i.revision))return;let a=m(
r.revision?.revision)===m(i.revision);if(a&&Sa(r.revision?.time,t.server_time))return;let l=pe(r,t);if(l.revision={revision:i.
revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.redacted,original_content_hash:await Qe(r)},!n)return void(e.newest=
l);this.ledger.put(e,l),a||this.ledger.emit({kind:"revised",timeline:e.id,old:r,new:l})}async redactCopies(e,t){let{source:i,
revises:r}=t,n=!1;for(let o=u(t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=$i)for(let a of await this.ledger.read(e,g(Math.
max(1,o-$i+1),o)))if(a.source?.timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))this.ledger.put(e,pe(
a,{}));else if(u(a.source)===u(r)&&!a.revision?.redacted){let l=pe(a,{});l.revision={revision:r?.revision,time:t.server_time,
seq_id:i?.seq_id,redacted:!0,original_content_hash:await Qe(a)},this.ledger.put(e,l),this.ledger.emit({kind:"revised",timeline:e.
id,old:a,new:l})}}}};var as=class{constructor(e,t,i,r,n,o,a,l){this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=
o;this.revisions=a;this.resets=l}ledger;index;link;outbox;restore;holes;revisions;resets;head(e,t){e.announced=Math.max(
e.announced,t),e.id===this.ledger.inbox&&this.link.doubtCursors()}async caughtUp(e,t){e.resubscribed=!1,e.fromNow&&(e.fromNow=
!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await this.drain(e)),e.announced=Math.max(e.announced,t),e.id===
this.ledger.inbox&&(this.link.live=!0)}async take(e,t){let i=u(t.message);if(!(i<=e.complete)){if(e.announced=Math.max(e.
announced,i),i===e.complete+1&&!j(e))return await this.#e(e,t),this.drain(e);this.holes.park(e,t)}}async drain(e){for(let t;!j(
e)&&(t=this.holes.takeNext(e));)await this.#e(e,t);this.holes.unpark(e,e.complete)}async#e(e,{message:t,derived:i}){if(!(e.
digest&&await Yt(e.digest,t))){if(i)return;if(e.digest)return this.ledger.damaged(e,u(t))}if(e.complete=u(t),e.digest=t.
digest??"",this.ledger.put(e,t),this.ledger.isWithheld(t))return this.outbox.echo(e,t);if(en(this.ledger,e,t),await this.
index.noteTags(e,t),await this.outbox.echo(e,t),this.ledger.refersToConversation(t))return this.#t(t);if(ht(t))return this.
revisions.revise(e,t);if(this.ledger.isParticipation(t))return this.#i(t);t.revises?.redacted&&await this.revisions.redactCopies(
e,t),await this.restore.recallAgain(e,t),this.takeMutes([t]);let r=this.ledger.timelines.get(t.source?.timeline??"");r?.
listed&&!r.subscribed&&this.link.resync(),t.silent||(e.activityMillis=Math.max(e.activityMillis,A(t.server_time))),this.
ledger.emit({kind:"arrived",timeline:e.id,new:t})}async#t({source:e={},...t}){let i=this.ledger.change(e.timeline),r=!!t.
revises?.redacted,n=Math.max(1,u(e))-1;if(e.gone){if(!i||u(e)<i.floor)return;ve(i,u(e)),i.left||$(i);return}if(!i&&r)return;
i??=await this.ledger.create(e.timeline,n),i.left&&!r&&this.resets.readmit(i),i.refused=!1,await this.placeJoined(i,n);let o={
...t,timeline:i.id,seq_id:e.seq_id,digest:e.digest};if(await this.take(i,{message:o,derived:!0}),!r)return;let a=i.doubt===
x.Restored;if(a&&!i.left)return ve(i,i.complete+1);i.complete>=u(o)&&!a||(await this.ledger.shown(i,u(t.revises)))?.revision?.
redacted||await this.revisions.revise(i,o)}async raiseFloor(e,t){if(t<=e.floor)return;await this.restore.keepUnverified(
e,t),this.ledger.emit({kind:"trimmed",timeline:e.id,from:e.floor,to:t});let i=g(1,t-1);this.ledger.drop(e,i),Nt(e,r=>D(r.
gaps,i)),e.floor=t,e.wanted=D(e.wanted,i),e.uncounted=e.overtaken=!0,e.complete<i.last&&(e.id===this.ledger.inbox&&!e.fromNow&&
this.link.setMissed(!0),e.complete=i.last,e.announced=Math.max(e.announced,i.last),e.digest="",this.outbox.forgetSent(e),
await this.drain(e))}async fill(e,t,i){let r=[];for(let[n,o]of t.entries()){let a=u(o);if(n>0&&(i=u(t[n-1])===a-1?t[n-1].
digest:""),!(j(e)||!k(e.wanted,a)||k(e.intervals,a)||this.holes.wasRevised(e,a))){if(!await this.ledger.fitsBetween(e,o,
i)){this.ledger.damaged(e,a);break}this.ledger.put(e,o),a===e.complete&&(e.digest=o.digest??""),r=_(r,g(a,a))}}for(let n of r)
this.ledger.emit({kind:"loaded",timeline:e.id,from:n.first,to:n.last})}async#i(e){let{timeline:t="",event:i}=e.attributes??
{};if(!yn(t)||this.ledger.isFeed(t))return;this.link.resync();let r=this.ledger.change(t);if(i==="joined"||i==="changed")
i==="joined"&&this.ledger.setQuit(t,!1),await this.#r(i,e,r);else if(i==="removed"){if(r?.left||this.ledger.emit({kind:"\
left",timeline:t}),!r)return;await this.depart(r),r.leftAt=u(e),nn(r,e.attributes)}else if(i==="deleted"){if((!r||r.complete===
0&&!r.left)&&this.ledger.emit({kind:"deleted",timeline:t,from:0}),!r)return;await this.resets.vanished(r,r.announced),await this.
depart(r)}}async#r(e,t,i){let{timeline:r="",role:n,first_seq_id:o=""}=t.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(o)?
m(o):0);i||(i=await this.ledger.create(r,a-1),i.floor=a,i.joinedMillis=A(t.server_time)),this.resets.readmit(i),i.role=n,
i.listed=!0,i.returned=!1,this.ledger.emit({kind:e,timeline:r,role:i.role,to:a}),await this.raiseFloor(i,a)}async placeJoined(e,t){
e.joinedMillis&&(e.joinedMillis=void 0,await this.#s(e,t))}async depart(e){e.doubt===x.Suspected&&(e.doubt=x.NoDoubt),e.
joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=
void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,e.unsent=void 0,e.audience=void 0,(this.ledger.account.missed||
e.doubt===x.Restored)&&ve(e,e.complete+1)}async takeRole(e,t){let i=_i(t.preview?.role);if(i===e.role)return;if(!i)return void await this.
concludeRemoval(e);Object.assign(e,vt);let r=e.role?"changed":"joined";e.role=i,(this.ledger.account.missed||e.returned)&&
this.ledger.emit({kind:r,timeline:e.id,role:i,to:m(t.first_seq_id)}),e.returned=!1}async concludeRemoval(e){if(!e.unaccounted)
return!1;this.ledger.emit({kind:"left",timeline:e.id});let{rewound:t,cleared:i,hiding:r,unsent:n}=e;return await this.depart(
e),Object.assign(e,{rewound:t,cleared:i,hiding:r,unsent:n}),!0}async skip(e){this.ledger.emit({kind:"skipped",timeline:e.
id,from:e.complete+1,to:e.announced}),e.id===this.ledger.inbox?this.link.setMissed(!0):(this.ledger.drop(e,g(1)),ki(e),e.
stale||=e.counted<e.announced,e.previewed<e.announced&&kt(e)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.#s(e,
e.announced)}async#s(e,t){t>e.complete&&(e.complete=t,e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=
Math.max(e.counted,t),e.digest="",this.outbox.forgetSent(e)),await this.drain(e)}async dropUnreached(e){let t=(e.unreached??
0)>e.complete;e.left&&t&&Si(e)&&(e.dropped=!0,await this.raiseFloor(e,Math.max(e.complete,u(e.newest))+1)),(e.left||!t)&&
(e.unreached=void 0)}takeMutes(e){if(!this.link.dialogs)for(let[t,i]of new Map(e.map(r=>[this.ledger.mutedBy(r),r])))t&&
bt(i).muted!==!!t.dialog?.muted&&(this.ledger.change(t.id).dialog=be(t.dialog,bt(i)))}};var Aa=200,rr=100,ds=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.stream=r}ledger;index;link;stream;pullPages(e){
if(!this.link.hasTags()||this.ledger.isFeed(e.id))for(let t of e.views.pages.splice(0))Oi(e,t)}askViews(e){for(let t of e){
let{pages:[i],countAt:r}=t.views;if(i)return this.#t(t,i);if(this.ledger.now>=r)return this.#r(t);this.ledger.wakeAt(r)}}#e(e,t,i){
let{turn:r,complete:n}=e;this.link.ask("select",t,async o=>{let a=o.problem,l=m((o.read?.timeline??o.count_tags)?.last_seq_id);
e.turn!==r||j(this.ledger.change(e.id))||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||(ge(a)?this.
link.tagsAt=this.ledger.now+6e4:(a?a.title==="TIMELINE_NOT_FOUND":l<n)?$(e):a?e.refused=this.link.failedFor(e,a):await i(
o))})}#t(e,t){let i={timeline:e.id,reader:this.ledger.config.user,before_seq_id:String(t.last+1),limit:Math.min(t.last+1-
t.first,Qs),with_summaries:!0,with_previous_digests:!0,without_reactions:!t.tag,without_replies:t.withoutReplies,tags:t.
tag?[t.tag]:[]};e.views.unrevised=[g(1,t.last)],e.views.asking=de(e.views.unrevised),this.ledger.stats.pulls++,this.#e(e,
{read:i},r=>(e.views.pages=[],this.#i(e,t,r.read??{})))}async#i(e,t,i){let{timeline:r,messages:n=[]}=i;await this.stream.
raiseFloor(e,Math.max(m(r?.first_seq_id),m(i.floor_seq_id)));let o=D(e.views.unrevised,g(1,Math.max(e.floor-1,m(i.next_seq_id)))),
a=[];for(let[d,c]of n.entries()){let h=u(c),b=i.previous_digests?.[d];if(k(o,h)&&!k(e.intervals,h)){if(!b||!await this.ledger.
fitsBetween(e,c,b)){this.ledger.damaged(e,h);break}this.ledger.put(e,c),a=_(a,G(h)),h===e.complete&&(e.digest=c.digest??
"")}o=D(o,G(h))}for(let d of a)this.ledger.emit({kind:"loaded",timeline:e.id,from:d.first,to:d.last});if(j(e))return;m(r?.
last_seq_id)===e.complete&&(e.digest||=r?.digest??"");let l=se(e,t);o.length>0&&this.index.storeSelection(e,{...l,gaps:o.
reduce(_,l.gaps)}),await this.index.takeSummaries(e,n.map(u),i.summaries??[],m(r?.last_seq_id))}#r(e){let{wished:t}=e.views,
i=[...t.tags].slice(0,rr),r=[];for(let o of t.summaries)for(let a=o.first;a<=o.last&&r.length<rr;a++)r.push(a);r.length<
rr&&(e.views.countAt=this.ledger.now+Aa),e.views.asking=de(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.
user,tags:i,seq_ids:r.map(String)};this.#e(e,{count_tags:n},async({count_tags:o={}})=>{await this.index.takeSummaries(e,
r,o.summaries??[],m(o.last_seq_id));for(let a of o.counts??[])this.index.storeSelection(e,{...se(e,a),count:Qt(a)}),e.views.
wished.tags.delete(a.tag);for(let a of e.views.asking.tags)e.views.fresh.tags.add(a)})}};var _a=256,ls=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.outbox=r}ledger;index;link;outbox;async viewOf(e,t){
let[i,r]=await this.windowOf(e,t),n=await this.#e(e,t,i);return!r&&!wi(n)?[i]:[i,()=>{let{wished:a}=e.views;r&&this.ledger.
change(e.id).views.pages.push(r),a.summaries=n.summaries.reduce(_,a.summaries);for(let l of n.tags)a.tags.add(l);this.ledger.
pending.add(e)}]}async windowOf(e,t){let i=t.tag&&this.link.hasTags()&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id),r=Math.
max(N(e),Ee(t.tag)+1),n=g(r,Math.min(t.last||e.complete,e.complete)),o=await this.index.readBack(e,t,n,Math.max(0,t.count),
i?_a:1/0),{messages:a,next:l,lacks:d,passed:c,uncounted:h}=o,b=d>0&&l>=r&&!e.left,T=Math.max(d,this.link.hasTags()?h:c),
S=b?Math.max(r,l+1-T):l+1,ne=this.outbox.operations.filter(U=>U.timeline===e.id&&gi(t,U)),z={timeline:e.saved,messages:a,
pending:ne.map(U=>({...U})),loading:b,older:S>r&&(!e.left||!!k(e.intervals,S-1))},J={...t,first:S,last:l},X=!!e.withheld.
until&&this.ledger.isFeed(e.id);return b&&!X&&!Ra(e,J)?[z,J]:[z]}async#e(e,{tag:t,last:i},r){if(this.ledger.isFeed(e.id)||
e.complete===0)return de();let{fresh:n,wished:o}=e.views,a=await this.#t(e,r,!!t);if(t&&(r.tagged=await this.index.shownCount(
e,t,se(e,{tag:t}).count),!i&&!r.loading&&!r.older&&(r.tagged.count=r.messages.length)),e.left)return de();let l=t&&!n.tags.
has(t)?[t]:[];return r.counting=a.length+l.length>0,de(a.filter(d=>!Ks(o.summaries,d)),l.filter(d=>!o.tags.has(d)))}async#t(e,t,i){
let r=t.messages.map(u),n=i||r.length===0?r.map(G):[g(r[0],r.at(-1))],o=new Map;for(let d of n)for(let c of await this.index.
readSummaries(e,d))o.set(c.seq,c);for(let d of this.outbox.operations){let c=d.timeline===e.id&&!d.reason&&q(d);if(!c)continue;
let h=o.get(c.target)??Ni(c.target);o.set(h.seq,h),(d.state!=="sent"||d.seqId>h.at)&&Xs(h,c)}let{fresh:a}=e.views,l=[];t.
summaries={};for(let d of t.messages){let{seq:c,replies:h,reactions:b}=o.get(u(d))??Ni(u(d));k(a.summaries,c)&&(h.count===
0||k(a.replies,c))||(l=_(l,G(c)));let S=d.revision?.redacted?[]:b;S.length+h.count!==0&&(t.summaries[c]={reactions:S,replies:await this.
index.shownCount(e,Ie(c),h)})}return l}};function Ra(s,e){return s.views.pages.some(t=>Ke(t,e)&&t.first===e.first&&t.last===
e.last)?!0:!k(s.intervals,e.last)&&Ks(s.wanted.reduce(_,s.intervals),e)}function xn(s){let e=new Fi(s),t=new Wi(s),i=new zi(s),r=new Qi(s,t,i),n=new ts(s,t,i,r),o=new es(s,i),a=new Ei(s,i),l=new rs(
s),d=new os(s,t,l),c=new ns(s,t,i,r,o,l),h=new as(s,e,t,i,o,l,d,c),b=new Li(s,t,l,c,h),T=new is(s,t,o,l,c,h),S=new Gi(s,
t,h),ne=new Vi(s,e,t),z=new Ri(s,t,i,o,c,h,S),J=new Ci(s,t,c,h,S,z),X=new Di(s,t,c,z,J),U=new ss(s,t,i,X),Ae=new ds(s,e,
t,h),_e=new ls(s,e,t,i);return{ledger:s,link:t,outbox:i,audiences:r,sender:n,expiry:a,holes:l,resets:c,stream:h,fetch:b,
repair:T,marks:S,tagMarks:ne,cursors:z,fallback:J,dialogs:X,settings:U,pages:Ae,views:_e}}var ei="tidemark.salt",Da=/^[A-Za-z0-9_-]{22}$/;function ue(s){if(!Da.test(s.attributes?.[ei]??""))return s;let e={...s.
attributes};return delete e[ei],{...s,attributes:e}}function Tn(s){return s.kind==="arrived"?{...s,new:ue(s.new)}:s.kind===
"revised"?{...s,old:ue(s.old),new:ue(s.new)}:"operation"in s?{...s,operation:ue(s.operation)}:s}var Mn=16,Ca=4096,On=s=>Te(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function Pn(s,e){if(e.kind===
"recall"||e.attributes?.[ei]!==void 0)return e;s.account.saltKey||(s.account.saltKey=On(pi(Mn)),s.storeAccount());let t=await ct(
Y(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[ei]:On(t.subarray(0,Mn))};return Y(Object.entries(i).flat().join("")).length>Ca?e:{...e,attributes:i}}function Ea(s){let e=new Map;for(let t of[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||te(i.id,r.id))){let i=!1,
r=(d,c)=>{!c||t.refused||t.left||(i=!0,e.has(d)||e.set(d,[]),e.get(d).push(t))};s.pages.pullPages(t);let n=t.doubt===x.NoDoubt;
r("verify",!n);let o=sn(s.ledger,t);r("subscribe",n&&t.priority>L.Background&&!t.subscribed&&!t.unfollowable&&!o),r("uns\
ubscribe",t.priority===L.Background&&t.subscribed);let a=n&&(o||t.stale&&!$t(t)||!!t.joinedMillis);i||=a,r("count",a&&(!t.
joinedMillis||s.link.hasWholeInbox())),r("pull",!j(t)&&(t.announced>t.complete||Pi(t).length>0));let l=t.id!==Je||!!s.ledger.
config.withoutPushes;r("ack stored",l&&!j(t)&&!t.unackable&&t.complete>t.delivered),r("ack read",n&&$t(t)),r("hide",n&&!t.
unackable&&!!t.hiding&&!t.cleared),i||=!!t.unsent,r("update",n&&!!t.unsent&&s.settings.mayUpdate(t)),r("ask hidden",!s.link.
dialogs&&!j(t)&&!t.stale&&cn(t,s.cursors.hasPreviews())),r("audience",n&&s.audiences.needsAudience(t)),r("select",s.link.
knowsTags&&!j(t)&&(t.views.pages.length>0||wi(t.views.wished))),r("mark tags",s.link.knowsTags&&n&&!!t.unsentTags&&!t.unsettable),
i||s.ledger.pending.delete(t)}return e}async function Sn(s){if(s.ledger.now<s.link.pausedUntil)return s.ledger.wakeAt(s.
link.pausedUntil);if(!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has("count")||s.dialogs.greet();return}let e=Ea(
s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("subscribe",r=>s.fetch.subscribe(r)),s.link.busy.has("unsub\
scribe")||s.fetch.unsubscribe(e.get("unsubscribe")?.[0]),t("count",r=>s.cursors.askCursors(r)),await t("verify",r=>s.repair.
verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),t("pull",r=>s.fetch.pull(r)),s.sender.sendOutbox(),t("audience",([r])=>s.
audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),t("ack read",r=>s.marks.ack("hide",r),"hide");let i=s.
ledger.now>=s.link.outboxPausedUntil;i&&t("ack read",r=>s.settings.updateDialogs(r),"update"),s.link.hasTags()?(i&&t("ac\
k read",([r])=>s.tagMarks.sendTagMarks(r),"mark tags"),t("select",r=>s.pages.askViews(r))):(e.has("select")||e.has("mark\
 tags"))&&s.ledger.wakeAt(s.link.tagsAt),t("count",r=>s.fallback.askHidden(r.slice(0,Vt)),"ask hidden"),t("ack stored",r=>s.
marks.isAckDue()&&s.marks.ack("ack stored",r)),s.link.live&&!s.link.busy.has("count")&&s.dialogs.mayList()&&s.dialogs.list()}var nr=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,ti=s=>typeof s=="string",or=s=>typeof s=="function",me=[
"a string",ti],et=["true or false",s=>typeof s=="boolean"],we=["a number, and not negative",s=>typeof s=="number"&&s>=0],
cs=["a function",or],An={type:me,payload:["a string or a Uint8Array",s=>ti(s)||nr("Uint8Array",s)],attributes:["a plain \
object of strings",s=>nr("Object",s)&&Object.values(s).every(ti)],silent:et,tags:["an array of strings",s=>Array.isArray(
s)&&s.every(ti)]},_n={...An,kind:me,timeline:me,id:me,target:we,clientTime:me,expectedRevision:we},La={muted:et,mutedUntilMillis:we,
pinned:et,markedUnread:et,attributes:An.attributes},ja={tag:me,withoutReplies:et,last:we,count:we},Ia={first:we,last:we},
Rn={user:me,device:me,conversations:me,maxAttempts:we,maxAgeMillis:we,maxBehind:we,migrations:["an array of functions",s=>Array.
isArray(s)&&s.every(or)],overwritingEdits:et,withoutPushes:et,dial:cs,token:cs,appVersion:me,onEvent:cs};function tt(s,e,t,i=[]){
P(nr("Object",e),s,"must be an object");let r=e,n=Object.keys(t);for(let o of Object.keys(r))P(n.includes(o),o,`is no fi\
eld of ${s}, which has ${n.join(", ")}`);for(let[o,[a,l]]of Object.entries(t)){let d=r[o]===void 0||r[o]===null;P(d?!i.includes(
o):l(r[o]),o,"must be "+a)}}var ar=s=>tt("the content",s,_n);function Dn(s){tt("the submission",s,_n,["kind","timeline"])}
function ii(s,e){tt("the update",s,La,e)}function Cn(s){if(tt("the view",s,ja,["count"]),W("last",s.last??0),W("count",s.
count),!s.tag)return;Ze("tag",[s.tag]);let e=!mt(s.tag)&&!s.withoutReplies;P(e,"tag","must not be that of a reaction, or\
 go with withoutReplies")}var dr=s=>tt("the interval",s,Ia,["first","last"]);function En(s){tt("the options",s,{...Rn,store:[
"a Store",t=>["scan","commit"].every(i=>or(Object(t)[i]))]},["user","device","dial","store"])}function Ln(s){tt("the opt\
ions",s,{...Rn,name:me,store:cs},["user","device","dial"])}function lr(s,e){P(Array.isArray(e)&&e.every(ti),s,"must be a\
n array of strings")}var us=class s{failed;#e;constructor(e){this.#e=e}static async open(e,t){vn(t);let i=await un(e,`${t.user}#${t.device}`,
t.migrations??[]),r=xn(new Bi(t,e,i));return await r.ledger.load(),await r.outbox.load(),new s(r)}get inbox(){return this.#e.
ledger.inbox}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.isMessage(e)}stats(){return{...this.#e.
ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){return Array.from(this.#e.ledger.timelines.
values(),t=>t.saved).sort((t,i)=>+!t.pinned-+!i.pinned||i.activityMillis-t.activityMillis||te(t.id,i.id))}outbox(){return this.#e.
outbox.operations.map(e=>({...e}))}messages(e,t=g(1)){let i=this.#e.ledger.timelines.get(e);return this.#r(async()=>i?this.#e.
ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.ledger.timelines.get(e)??wt(ae(e),ae(e)),[n,o]=await this.#r(()=>this.#e.
views.windowOf(r,{last:t,count:i}));return o?[n,g(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.timelines.
get(t)??wt(ae(t),ae(t)),[n,o]=await this.#r(()=>this.#e.views.viewOf(r,i));return[n,o&&await this.#s(e,o)]}setClockOffset(e,t){
return this.#s(e,i=>i.expiry.setClockOffset(t))}clockWasSetBack(e){this.#e.ledger.setBack=e}mayHaveExpired(e){return this.#e.
expiry.isDue(e)}tick(e){return this.#s(e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,t){return this.#s(e,
async i=>{jn(i),i.link.connect(t),i.marks.reset(),await cr(i,i.ledger.inbox,!0),i.ledger.config.withoutPushes||(await cr(
i,i.ledger.deviceInbox,!1),await cr(i,Je,!0));for(let r of i.ledger.timelines.values())Object.assign(r,Ht),i.holes.forgetRevised(
r),i.ledger.pending.add(r);i.dialogs.beginListing()})}disconnected(e){return this.#s(e,jn)}receive(e,...t){return this.#s(
e,async i=>{if(i.link.up)for(let r of t)await(m(r.id)===0?Ua(i,r):i.link.takeAnswer(r))})}async follow(e,t,i){sr(t);let r=Object.
values(L).includes(i)&&t!==this.inbox;return P(r,"priority","must be 0 to 2, and not be given for the inbox"),this.#s(e,
async n=>{let o=n.ledger.change(t)??await n.ledger.create(t,0);i===L.OnScreen&&o.priority!==i&&!n.ledger.isSynced(o)&&(o.
stale=!0,o.unseen=!0),o.probed&&=o.priority>L.Background||n.ledger.isSynced(o),o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{
first:i,last:r}){return W("first",i),W("last",r),this.#t(e,t,n=>Oi(n,g(i,r)))}async markRead(e,t,i){return W("seq",i),this.#t(
e,t,r=>pn(r,i))}async markTagRead(e,t,i,r){return Ze("tag",[i]),W("seq",r),this.#s(e,n=>n.tagMarks.markTagRead(t,i,r))}async markUnread(e,t,i){
return W("seq",i),P(i>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,t,r=>gn(r,i))}async updateDialog(e,t,i){
ii(i);let r=this.#e.settings.unsentAfter(t,i);return this.#t(e,t,n=>{n.unsent=r})}clear(e,t){return this.#i(e,t,i=>this.#e.
marks.clear(i,!1))}hide(e,t){return this.#i(e,t,i=>this.#e.marks.clear(i,!0))}forget(e,t){return this.#i(e,t,i=>this.#e.
resets.forget(i))}markConsumed(e,t,i,r){return this.#t(e,t,n=>{n.consumed===i&&(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{
salted:i=!1}={}){if(wn(t),this.#e.outbox.operation(t.timeline,t.id))throw new M("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.
stringify(t.id)} already`);return this.#s(e,async r=>{r.ledger.timelines.has(t.timeline)||await r.ledger.create(t.timeline,
0),r.settings.replaceMute(t);let n=t.kind==="edit"?await r.outbox.prepareEdit(t):t;r.outbox.enqueue(i&&t.kind!=="leave"?
await Pn(r.ledger,n):n)})}retry(e,t,i){return this.#s(e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#s(e,r=>{let n=r.
outbox.operation(t,i);n&&n.state!=="sending"&&r.outbox.remove(n)})}#t(e,t,i){return this.#s(e,r=>{let n=r.ledger.change(
t);return n&&i(n)})}async#i(e,t,i){return P(!this.isFeed(t),"timeline","must not be one that the device always follows"),
this.#t(e,t,i)}async#r(e){if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.failed=Z(t,"STORE")}}#s(e,t){
let i=this.#e;return this.#r(async()=>{i.ledger.begin(e),await t(i),await i.expiry.reviewLifetimes(),i.outbox.takeMuteChange()&&
i.settings.outdate(),i.settings.reviewMutes();for(let r of[...i.ledger.touched].sort((n,o)=>te(n.id,o.id)))await qa(i,r);
return i.outbox.expire(),i.outbox.takeMuteChange()&&i.settings.outdate(),i.settings.wake(),i.link.up&&await Sn(i),i.ledger.
commit()})}};async function cr(s,e,t){s.ledger.timelines.has(e)||((await s.ledger.create(e,0)).fromNow=t),s.ledger.timelines.
get(e).priority===L.Background&&(s.ledger.change(e).priority=L.Followed)}async function qa(s,e){if(s.ledger.out.changed.
push(e.id),!s.ledger.timelines.has(e.id))return;!e.left&&Gt(s.ledger,e,e.announced)&&await s.stream.skip(e),await s.stream.
dropUnreached(e),s.ledger.storePreview(e),e.floor!==e.saved?.floor&&yt(e),await tn(s.ledger,e),e.left&&s.resets.settleLeft(
e),e.stale&&=!s.ledger.isFeed(e.id),!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),
s.link.relist()),s.settings.settleDialog(e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.
id,from:t,to:e.unread}),s.holes.settle(e),s.ledger.save(e),s.ledger.pending.add(e)}function jn(s){s.link.up=!1,s.audiences.
disconnect(),s.outbox.disconnect()}async function Ua(s,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)for(let i of e.
messages.messages??[]){let r=s.ledger.known(i.timeline);r&&await s.stream.take(r,{message:i})}else if(t){let i=s.ledger.
known(t.timeline);if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.stream.raiseFloor(
i,u(t))}else if(e.ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.fetch.ended(i,e.ended)}else if(e.receipt)
await s.marks.takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.takeReceipt({receipt:i});else
e.dialogs_changed?s.dialogs.takeDialogsChanged(e.dialogs_changed):(e.signal||e.presence)&&s.ledger.emit({kind:"news",frame:e})}var Fa=s=>s.unread>0||s.markedUnread&&!s.hidden;function it(s){let e=s.filter(n=>n.listed&&Fa(n)&&vi(n.id)),t=e.filter(n=>!n.
muted),i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.length,badgeDialogs:t.length};for(let{
unreadMentions:n,muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=(r.mutedMentions??0)+n));return r}var Na=256,Ba=256,_t=class s{constructor(e,t){this.options=e;this.#e=t,this.#t=new yi(e,{connected:i=>this.#p((r,n)=>(this.#a=
i,r.welcomed(n,i.welcome))),frame:i=>this.#P(i),disconnected:()=>{this.#d=void 0,this.#p((i,r)=>i.disconnected(r))},statusChanged:()=>this.#g()}),
this.#p((i,r)=>i.tick(r))}options;#e;#t;#i=new Set;#r=new Map;#s=new Set;#n=Promise.resolve();#o;#a;#d;#l;#u=0;#c=0;static async open(e){
await Br();let t=await us.open(e.store,e).catch(i=>Promise.reject(Z(i,"STORE")));return new s(e,t)}get clockOffset(){return this.#t.
status.clockOffset}#h={submit:e=>this.#m((t,i)=>t.submit(i,e,{salted:!0})),retry:(e,t)=>this.#m((i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#m(
(i,r)=>i.discard(r,e,t)),follow:(e,t)=>this.#m((i,r)=>i.follow(r,e,t)),load:(e,t)=>this.#m((i,r)=>i.load(r,e,t)),markRead:(e,t)=>this.#m(
(i,r)=>i.markRead(r,e,t)),markUnread:(e,t)=>this.#m((i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#m((r,n)=>r.markTagRead(
n,e,t,i)),clear:e=>this.#m((t,i)=>t.clear(i,e)),hide:e=>this.#m((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#m((i,r)=>i.
updateDialog(r,e,t)),forget:e=>this.#m((t,i)=>t.forget(i,e)),watch:async(e,t)=>this.#t.watch({presence:e,receipts:t}),call:e=>this.#t.
call(e).finally(()=>this.#T(e)),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.stats(),messages:(e,t)=>this.#f(
()=>this.#e.messages(e,t)).then(i=>i.filter(r=>this.#e.isMessage(r)).map(ue)),logout:()=>this.close().then(()=>Ui(this.options.
store))};run(e,...t){return this.#h[e](...t)}observe(e,t){let i={query:e,observer:t,due:!1};return this.#i.add(i),this.#x(
i),()=>{this.#i.delete(i)}}consume(e,t){this.#r.set(e,t),this.#v(async()=>this.#e.timelines().forEach(i=>this.#O(i.id))).
catch(si)}close(){return this.#v(async()=>this.#y(We())).catch(si)}#g(){if(this.#k(i=>i.of==="status"),!this.#a)return;let{
clockOffset:e,clockError:t}=this.#t.status;t>0&&this.#p((i,r)=>i.setClockOffset(r,e))}#f(e){return this.#v(async()=>(this.#e.
mayHaveExpired(this.#b())&&this.#w(await this.#e.tick(this.#b())),e()))}#y(e){this.#o??=e,clearTimeout(this.#l),this.#t.
fail(e)}#b(){return this.#c=Math.max(this.#c,this.#u-Date.now()),this.#e.clockWasSetBack(this.#c),this.#u=Date.now()+this.#c}#v(e){
let t=this.#n.then(()=>this.#o?Promise.reject(this.#o):e());return this.#n=t.catch(()=>this.#e.failed&&this.#y(this.#e.failed)),
t}#m(e){return this.#v(async()=>this.#w(await e(this.#e,this.#b())))}#p(e){this.#m(e).catch(si)}#T({update_dialogs:e,sync_dialogs:t,
ack:i}){!e&&!t&&i?.reader!==this.options.user||this.#p((r,n)=>r.receive(n,{dialogs_changed:{}}))}#P(e){if(this.#d&&this.#d.
length<Na)return void this.#d.push(e);let t=this.#d=[e];this.#p((i,r)=>(this.#d===t&&(this.#d=void 0),i.receive(r,...t)))}#w({
frames:e,events:t,changed:i,wake:r}){if(clearTimeout(this.#l),r!==void 0){let a=Math.min(Math.max(0,r-this.#b()),2147483647);
this.#l=setTimeout(()=>this.#p((l,d)=>l.tick(d)),a)}for(let a of e)this.#a.send(a);let n=new Set(t.flatMap(a=>"operation"in
a?[a.timeline]:[]));this.#k(a=>a.of==="window"?i.includes(a.timeline)||n.has(a.timeline):a.of==="outbox"?n.size>0:a.of===
"timelines"&&i.length>0);let{onEvent:o}=this.options;if(o)for(let a of t)queueMicrotask(()=>o(Tn(a)));for(let a of i)this.#O(
a)}#k(e){for(let t of this.#i)e(t.query)&&this.#x(t)}#x(e){if(e.due)return;e.due=!0;let t=i=>queueMicrotask(()=>this.#i.
has(e)&&e.observer(i()));if(e.query.of==="status")return t(()=>(e.due=!1,this.#t.status));this.#f(async()=>{e.due=!1;let i=this.#i.
has(e)&&await this.#M(e.query);t(()=>i)}).catch(si)}async#M(e){let t=this.#e;if(e.of==="outbox")return t.outbox().map(ue);
if("totals"in e)return it(t.timelines());if(e.of!=="window")return t.timelines().filter(l=>!l.hidden&&!t.isFeed(l.id)).map(
In);let[i,r]=await t.view(this.#b(),e.timeline,e);r&&this.#w(r);let{timeline:n,messages:o,pending:a}=i;return{...i,timeline:In(
n),messages:o.map(ue),pending:a.map(ue)}}#O(e){for(let[t,i]of this.#r){let r=this.#e.timeline(e);!r||!e.startsWith(t)||r.
consumed>=r.complete||this.#s.has(e)||(this.#s.add(e),this.#S(e,i).catch(si))}}async#S(e,t){let[i,r,n]=await this.#f(async()=>{
let o=this.#e.timeline(e)??ae(e),a=Math.min(Math.max(o.consumed,N(o)-1)+Ba,o.complete);return[o.consumed,a,await this.#e.
messages(e,g(o.consumed+1,a))]});for(let o of n)for(;!this.#o&&!await Ha(t,o);)await new Promise(a=>setTimeout(a,1e3));await this.#m(
(o,a)=>(this.#s.delete(e),o.markConsumed(a,e,i,r)))}};function In(s){let e=s.newest&&ue(s.newest);return e===s.newest?s:
{...s,newest:e}}function si(){}async function Ha(s,e){try{return await s(ue(e)),!0}catch{return!1}}var ms=class s{inbox;settings;#e;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=t}static async open(e){
return En(e),new s(e.user,await _t.open(e))}async send(e,t){return ar(t),this.submit({...t,kind:"append",timeline:e})}async edit(e,t,i){
return ar(i),this.submit({...i,kind:"edit",timeline:e,target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,
target:t})}react(e,t,i){return this.#t("react",e,t,i)}unreact(e,t,i){return this.#t("unreact",e,t,i)}async#t(e,t,i,r){return W(
"seq",i),Xe("key",r,64),this.send(t,{type:"reaction",tags:[`${e}/${i}/${r}`]})}leave(e){return this.submit({kind:"leave",
timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){Dn(e);let t=e.id||lt(),i=e.kind===
"append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",r=Te(e.payload??""),n=$a(e);return await this.#e.run(
"submit",{...e,id:t,payload:r,attributes:n,clientTime:e.clientTime||i}),t}retry(e,t){return this.#e.run("retry",e,t)}discard(e,t){
return this.#e.run("discard",e,t)}follow(e,t){return this.#e.run("follow",e,t)}async load(e,t){return dr(t),this.#e.run(
"load",e,t)}markRead(e,t){return this.#e.run("markRead",e,t)}markTagRead(e,t,i){return this.#e.run("markTagRead",e,t,i)}markUnread(e,t){
return this.#e.run("markUnread",e,t)}async updateDialog(e,t){return ii(t),this.#e.run("updateDialog",e,{...t,attributes:{
...t.attributes}})}mute(e,t){return this.#i(e,{muted:t})}muteUntil(e,t){return this.#i(e,{muted:t!==0,mutedUntilMillis:t})}pin(e,t){
return this.#i(e,{pinned:t})}setMarkedUnread(e,t){return this.#i(e,{markedUnread:t})}setDialogAttributes(e,t){return this.#i(
e,{attributes:t})}async#i(e,t){return ii(t,Object.keys(t)),this.updateDialog(e,t)}clear(e){return this.#e.run("clear",e)}hide(e){
return this.#e.run("hide",e)}forget(e){return this.#e.run("forget",e)}async watch(e,t){return lr("presence",e),lr("recei\
pts",t),this.#e.run("watch",e,t)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.run("setOnline",e)}stats(){
return this.#e.run("stats")}async messages(e,t){return t!==void 0&&dr(t),this.#e.run("messages",e,t)}status(e){return this.#e.
observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){return this.#e.observe({of:"time\
lines"},e)}totals(e){let t=i=>e(Array.isArray(i)?it(i):i);return this.#e.observe({of:"timelines",totals:!0},t)}window(e,t,i,r){
return W("last",t),W("count",i),this.view(e,{last:t,count:i},r)}view(e,t,i){Cn(t);let r={...t,of:"window",timeline:e,last:t.
last??0},n=o=>({...o,messages:o.messages.filter(a=>ze(r,a)),pending:o.pending.filter(a=>gi(r,a))});return this.#e.observe(
r,o=>i(o.summaries?o:n(o)))}consume(e,t){this.#e.consume(e,t)}close(){return this.#e.close()}logout(){return this.#e.run(
"logout")}};function $a({kind:s,attributes:e,silent:t,tags:i}){let r=[...new Set(i)];Ze("tags",r);let n={...e};return(t||
mt(r[0]))&&(n[gt]??=""),i&&(n[Le]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[Le],n}function hs(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var fs=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#s=e+`
fenced`,this.#n=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#i=!1;#r=Promise.
resolve();#s;#n;run(){let e=()=>this.#a().finally(()=>this.#r);return this.fenced?navigator.locks.request(this.#s,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#s&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await hs(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=lt(),i=navigator.locks.
request(this.#n+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#n)).map(a=>a.
name.slice(this.#n.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#r=Promise.allSettled([this.#r,i]),await Promise.race([hs(e.signal),i]),this.fenced&&this.#t||await i}};var Wa=5e3,ps=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#i;#r=Promise.resolve();async run(){
let{id:e,over:t}=this.term,i;this.#n();try{i=await this.host.openStore();let o=l=>this.#s({is:"event",from:e,event:l}),a=this.#i=
await _t.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:l,error:d})=>{l==="failed"&&d.reason!==
"CLOSED"&&this.#o(d)}),this.host.consumers.forEach((l,d)=>a.consume(d,l)),this.#n()}catch(o){this.#o(Rt(o))}await hs(t),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#i?.close(),this.#i?.run("setOnline",!1)]),i?.close?.();let r=new AbortController,
n=setTimeout(()=>r.abort(),Wa);await Promise.allSettled(this.#t.map(o=>this.#u(o,r.signal,()=>{}))),clearTimeout(n)}consume(e,t){
this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#n(
e.from);case"resigned":return this.#n();case"request":return this.#a(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#s(e){this.term.over.aborted||
this.host.say(e)}#n(e){this.#s({is:this.#i?"holder":"opening",from:this.term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(t=>t!==this.host.id),this.#s({is:"failed",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,
n=this.#l(e),o=this.term.id,a=h=>this.#s({is:"result",from:o,to:e,id:t,result:h});if("query"in i){let h=T=>this.#d(T,a),
b=i.query.of==="status"?h:a;return void n.observations.set(t,r.observe(i.query,b))}let{command:l,args:d}=i;l==="watch"&&
(n.watch=d),l==="setOnline"&&this.#s({is:"online",from:o,online:!!d[0]}),(l==="watch"?this.#c():r.run(l,...d)).then(a,h=>this.#s(
{is:"result",from:o,to:e,id:t,error:Rt(h)})).then(()=>l==="logout"&&this.#o(Rt(We())))}#d(e,t){let i=async()=>{e.phase===
"stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};this.#r=this.#r.then(i).then(()=>t(e))}#l(e){let t=this.#e.
get(e);if(t)return t;let i={observations:new Map,watch:[[],[]]};this.#e.set(e,i);let r=()=>(this.#e.delete(e),i.observations.
forEach(n=>n()),this.#c());return this.#u(e,this.term.over,r).catch(()=>{}),i}#u(e,t,i){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:t},i)}#c(){let e=t=>[...new Set([...this.#e.values()].flatMap(i=>i.watch[t]))];return this.#i.run(
"watch",e(0),e(1))}};function Rt(s){let{reason:e,message:t}=Z(s,"STORE");return{reason:e,message:t}}var hr="records",qn=0,Un=s=>[s];async function pr(s,e){let t=new fr(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",d=>[d.getAllKeys(n),d.getAll(n)]),l=a.result;return o.result.map((d,c)=>[d,l[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var ur=()=>new M("STORE","the browser has cleared the local store"),Ga=["InvalidStateErr\
or","AbortError","UnknownError"],fr=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#i;#r;async open(){try{
if(this.#t=await this.#n(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let i of e)t.put("",Un(i))})}catch(e){throw this.end(Z(e,"STORE"))}}end(e=new M("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#r??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#r||!Ga.
includes(i?.name))throw i;return await(this.#i??=this.#s().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.
reject(this.#r??Z(i,"STORE")))}async#s(){this.#e.close(),await this.#n()!==this.#t&&this.end(ur())}async#n(){let e=ee(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(hr).put(Math.random(),qn);this.end(ur()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end(qi()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?ur():qi());try{return(await mr(t,"readonly",i=>i.get(qn))).result}finally{this.#e=t,this.#r&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#r||i?.over.aborted)throw this.end();if(!i)return mr(this.#e,e,t);let r=Un(i.id),n;try{let o=await mr(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function mr(s,e,t){return new Promise((i,r)=>{let n=s.transaction(hr,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(hr));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}async function yr(s){ee(globalThis.navigator?.locks,"navigator.locks","use Device.open"),ee(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),Ln(s);let e=new br(s);return await e.run("stats"),new ms(s.user,e)}var Fn=1e3,Va=2,
gr=6,br=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#i=new BroadcastChannel(
this.#t);let{signal:t}=this.#r;this.#a=new fs(this.#t,!e.store,t,i=>this.#O(i)),this.#s=navigator.locks.request(`${this.#t}\
/${this.#e}`,()=>{this.#i.onmessage=({data:r})=>this.#T(r),this.#p({is:"who",from:this.#e});let i=setInterval(()=>this.#S(),
Fn);return this.#a.run().finally(()=>clearInterval(i))}).catch(i=>this.#x(Z(i,"STORE"))),this.observe({of:"status"},i=>this.#f=
i)}options;#e=lt();#t;#i;#r=new AbortController;#s;#n=new Map;#o=new Map;#a;#d=0;#l;#u;#c=0;#h=!1;#g=Date.now();#f={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#y;#b=!1;get clockOffset(){return this.#f.clockOffset}run(e,...t){
return e==="logout"&&this.#r.signal.aborted?this.#v():(e==="watch"&&(this.#y=t),e==="setOnline"&&(this.#b=!t[0]),new Promise(
(i,r)=>{this.#r.signal.throwIfAborted(),this.#m({request:{command:e,args:structuredClone(t)},resolve:i,reject:r})}))}observe(e,t){
let i=this.#m({request:{query:e},resolve:t});return this.#r.signal.aborted?this.#M(i):this.#h&&e.of==="status"&&queueMicrotask(
()=>this.#k(i,this.#f)),()=>{this.#n.delete(i),this.#l&&this.#p({is:"unsubscribe",from:this.#e,to:this.#l,id:i})}}consume(e,t){
this.#o.set(e,t),this.#u?.consume(e,t)}async close(){this.#l&&await this.run("markRead","",0).catch(()=>{}),this.#x(We()),
await this.#s}async#v(){await this.#s,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw We();
let t=await(this.options.store??pr)(this.#t);await Ui(t).finally(()=>t.close?.())})}#m(e){let t=++this.#d;return this.#n.
set(t,e),this.#l&&this.#p({is:"request",from:this.#e,to:this.#l,id:t,request:e.request}),t}#p(e){this.#r.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#u?.term.id)&&this.#i.postMessage(e),queueMicrotask(()=>this.#T(e)))}#T(e){if(!this.#r.
signal.aborted&&(this.#u?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#A(e.from),e.is){case"holder":return this.#P(e.from);case"result":return e.from===this.#l?this.#k(e.id,e.result,e.error):
void 0;case"online":return void(this.#b=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#x(
new M(e.error.reason,e.error.message))}}#P(e){if(e===this.#l)return;let t=!!this.#l;this.#l=e,this.#h=!1,this.#w(e,t),this.#b&&
this.#m({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#y&&this.#m({request:{command:"watch",args:this.#y},
resolve(){}})}#w(e,t=!0){let i=this.#e;for(let[r,n]of this.#n)n.repeated=t,t&&"query"in n.request&&this.#p({is:"unsubscr\
ibe",from:i,to:e,id:r}),this.#p({is:"request",from:i,to:e,id:r,request:n.request})}#k(e,t,i){let r=this.#n.get(e);r&&"co\
mmand"in r.request&&this.#n.delete(e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(new M(
i.reason,i.message))}#x(e){if(!this.#r.signal.aborted){this.#r.abort(e),this.#i.close();for(let t of this.#n.keys())this.#M(
t)}}#M(e){let{request:t,reject:i}=this.#n.get(e),r=this.#r.signal.reason,n={...this.#f,phase:"failed",error:Rt(r)};"quer\
y"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#k(e,n)),i?.(r)}async#O(e){let{options:t}=this,i=this.#t,r=()=>t.
store?.(i)??pr(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#p.bind(this)};this.#u=new ps(
n,e),await this.#u.run()}#S(){if(this.#r.signal.aborted)return;let e=Date.now()-this.#g>gr*Fn;if(this.#g=Date.now(),e&&this.#l&&
this.#l!==this.#u?.term.id&&this.#w(this.#l),++this.#c%Va===0&&this.#p({is:"who",from:this.#e}),!(this.#c<gr)){if(!this.#h){
this.#h=!0;let t=Rt(Q("the tab that holds the store does not answer"));this.#_({...this.#f,phase:"connecting",error:t})}
this.#a.takeOver(()=>this.#c>=gr).catch(()=>{})}}#A(e){this.#c=0,!(e!==this.#l||!this.#h)&&(this.#h=!1,this.#w(e))}#_(e){
for(let[t,{request:i}]of this.#n)"query"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#k(t,e))}};function Nn(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),l=n&&(i(n)||!i(a))?n:a;return n=void 0,e(l,{frame(d){n=d.goodbye?.metadata?.elsewhere??n,o.frame(
d)},closed:d=>o.closed(d)})}}function vr(s,e=ee(globalThis.WebSocket,"WebSocket","pass one")){return Nn(s,(t,i)=>{let r=new e(t.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),n=[];return r.addEventListener("open",()=>{n?.forEach(o=>r.send(o)),n=void 0}),r.addEventListener(
"message",({data:o})=>{try{i.frame(JSON.parse(String(o)))}catch(a){i.closed(a)}}),r.addEventListener("error",()=>i.closed(
Q("the WebSocket has failed"))),r.addEventListener("close",()=>i.closed(Q("the WebSocket was closed"))),{send:o=>n?n.push(
JSON.stringify(o)):r.send(JSON.stringify(o)),close:()=>r.close()}})}async function ri(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=await fetch("api/"+s,e&&{method:"POST",headers:i,body:JSON.
stringify(e)});if(r.status===401)throw new Ce("This device was signed out. Wipe it, and sign in again.");if(!r.ok)throw new Error(
await r.text());return r.json()}var Bn=async()=>(await ri("gateways")).map(s=>s.startsWith("/")?location.origin+s:s),Hn=()=>ri(
"search-server"),bs=(s,e)=>ri("sign-in",{user:s,device:e}),gs=class{constructor(e){this.session=e}session;token=()=>ri("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}rename(e,t){return this.#e(
"rename",{conversation:e,title:t})}setLifetime(e,t){return this.#e("lifetime",{conversation:e,seconds:t})}setPermissions(e,t){
return this.#e("permissions",{conversation:e,...t})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e(
"subscription",{subscription:e})}async#e(e,t){return ri(e,t,await this.token())}};var Wn=11;function Ka(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===Wn||s.nodeType===Wn)){for(var l=t.length-1;l>=
0;l--)i=t[l],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var d=s.attributes,c=d.length-
1;c>=0;c--)i=d[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var ys,za="http://www.w3.org/1999/xhtml",V=typeof document>"u"?void 0:document,Ja=!!V&&"conten\
t"in V.createElement("template"),Qa=!!V&&V.createRange&&"createContextualFragment"in V.createRange();function Ya(s){var e=V.
createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Xa(s){ys||(ys=V.createRange(),ys.selectNode(
V.body));var e=ys.createContextualFragment(s);return e.childNodes[0]}function Za(s){var e=V.createElement("body");return e.
innerHTML=s,e.childNodes[0]}function ed(s){return s=s.trim(),Ja?Ya(s):Qa?Xa(s):Za(s)}function vs(s,e){var t=s.nodeName,i=e.
nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=97?i===t.toUpperCase():
!1)}function td(s,e){return!e||e===za?V.createElement(s):V.createElementNS(e,s)}function id(s,e){for(var t=s.firstChild;t;){
var i=t.nextSibling;e.appendChild(t),t=i}return e}function wr(s,e,t){s[t]!==e[t]&&(s[t]=e[t],s[t]?s.setAttribute(t,""):s.
removeAttribute(t))}var Gn={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();i==="OPTGROUP"&&
(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute("selected")&&!e.
selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}wr(s,e,"selected")},
INPUT:function(s,e){wr(s,e,"checked"),wr(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute("value")||s.
removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){var r=i.
nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){for(var t=-1,
i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=n.nextSibling,
n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,n=null)}
s.selectedIndex=t}}},ni=1,Vn=11,Kn=3,zn=8;function Fe(){}function sd(s){if(s)return s.getAttribute&&s.getAttribute("id")||
s.id}function rd(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName==="HT\
ML"){var n=i;i=V.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=V.createElement("html"),i.innerHTML=
o;var a=i.querySelector("body");a&&(i=a)}else i=ed(i);else i.nodeType===Vn&&(i=i.firstElementChild);var l=r.getNodeKey||
sd,d=r.onBeforeNodeAdded||Fe,c=r.onNodeAdded||Fe,h=r.onBeforeElUpdated||Fe,b=r.onElUpdated||Fe,T=r.onBeforeNodeDiscarded||
Fe,S=r.onNodeDiscarded||Fe,ne=r.onBeforeElChildrenUpdated||Fe,z=r.skipFromChildren||Fe,J=r.addChild||function(y,v){return y.
appendChild(v)},X=r.childrenOnly===!0,U=Object.create(null),Ae=[];function _e(y){Ae.push(y)}function li(y,v){if(y.nodeType===
ni)for(var R=y.firstChild;R;){var w=void 0;v&&(w=l(R))?_e(w):(S(R),R.firstChild&&li(R,v)),R=R.nextSibling}}function rt(y,v,R){
T(y)!==!1&&(v&&v.removeChild(y),S(y),li(y,R))}function Lt(y){if(y.nodeType===ni||y.nodeType===Vn)for(var v=y.firstChild;v;){
var R=l(v);R&&(U[R]=v),Lt(v),v=v.nextSibling}}Lt(t);function nt(y){c(y);for(var v=y.firstChild;v;){var R=v.nextSibling,w=l(
v);if(w){var O=U[w];O&&vs(v,O)?(v.parentNode.replaceChild(O,v),$e(O,v)):nt(v)}else nt(v);v=R}}function ci(y,v,R){for(;v;){
var w=v.nextSibling;(R=l(v))?_e(R):rt(v,y,!0),v=w}}function $e(y,v,R){var w=l(v);if(w&&delete U[w],!R){var O=h(y,v);if(O===
!1||(O instanceof HTMLElement&&(y=O,Lt(y)),s(y,v),b(y),ne(y,v)===!1))return}y.nodeName!=="TEXTAREA"?ui(y,v):Gn.TEXTAREA(
y,v)}function ui(y,v){var R=z(y,v),w=v.firstChild,O=y.firstChild,at,xe,dt,mi,Re;e:for(;w;){for(mi=w.nextSibling,at=l(w);!R&&
O;){if(dt=O.nextSibling,w.isSameNode&&w.isSameNode(O)){w=mi,O=dt;continue e}xe=l(O);var hi=O.nodeType,De=void 0;if(hi===
w.nodeType&&(hi===ni?(at?at!==xe&&((Re=U[at])?dt===Re?De=!1:(y.insertBefore(Re,O),xe?_e(xe):rt(O,y,!0),O=Re,xe=l(O)):De=
!1):xe&&(De=!1),De=De!==!1&&vs(O,w),De&&$e(O,w)):(hi===Kn||hi==zn)&&(De=!0,O.nodeValue!==w.nodeValue&&(O.nodeValue=w.nodeValue))),
De){w=mi,O=dt;continue e}xe?_e(xe):rt(O,y,!0),O=dt}if(at&&(Re=U[at])&&vs(Re,w))R||J(y,Re),$e(Re,w);else{var Bs=d(w);Bs!==
!1&&(Bs&&(w=Bs),w.actualize&&(w=w.actualize(y.ownerDocument||V)),J(y,w),nt(w))}w=mi,O=dt}ci(y,O,xe);var Fr=Gn[y.nodeName];
Fr&&Fr(y,v)}var F=t,ot=F.nodeType,Ur=i.nodeType;if(!X){if(ot===ni)Ur===ni?vs(t,i)||(S(t),F=id(t,td(i.nodeName,i.namespaceURI))):
F=i;else if(ot===Kn||ot===zn){if(Ur===ot)return F.nodeValue!==i.nodeValue&&(F.nodeValue=i.nodeValue),F;F=i}}if(F===i)S(t);else{
if(i.isSameNode&&i.isSameNode(F))return;if($e(F,i,X),Ae)for(var Fs=0,No=Ae.length;Fs<No;Fs++){var Ns=U[Ae[Fs]];Ns&&rt(Ns,
Ns.parentNode,!1)}}return!X&&F!==t&&t.parentNode&&(F.actualize&&(F=F.actualize(t.ownerDocument||V)),t.parentNode.replaceChild(
F,t)),F}}var nd=rd(Ka),Jn=nd;function f(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var Ne=s=>Object.keys(s).filter(e=>s[e]).join(" "),p=(s,e)=>s.querySelector(
e),Be=s=>document.importNode(p(document,"#"+s).content.firstElementChild,!0);function K(s,e){Jn(s,f(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function I(s,e){
s.textContent!==e&&(s.textContent=e)}function ke(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}async function oi(s,e){let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),p(s,"\
.error").textContent=""}catch(i){p(s,".error").textContent=i.message}t.forEach(i=>i.disabled=!1)}function ws(s,e){s.onsubmit=
t=>{t.preventDefault(),oi(s,()=>e(i=>String(new FormData(s).get(i)??"").trim()))}}function ks(s,e){return e.dataset.colour=
String([...s].reduce((t,i)=>(t*31+i.codePointAt(0))%1009,0)%6),e}var xs="service:chat",C=s=>B(s).replace(/^user:/,"");var Ts=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.#e=e.device.window(t,i,1,r=>{this.rootWindow=r,
e.changed()})}account;id;root;window;rootWindow;count=0;#e;#t;#i=0;show(e){e<=this.count||(this.count=e,this.#t?.(),this.#t=
this.account.device.view(this.id,{tag:Ie(this.root),count:e},t=>{this.window=t,this.account.changed()}))}markRead(){let{
device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>B(r.sender)!==t));i<=Math.max(this.#i,this.window?.
tagged?.read??0)||(this.#i=i,e.markTagRead(this.id,Ie(this.root),i))}close(){this.#e(),this.#t?.()}};var ai=50,Ms=class{constructor(e,t){this.account=e;this.timeline=t}account;timeline;window;withReplies;replies;permissions;members=[];count=0;#e=[];#t=0;get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return C(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||!this.timeline.
left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
return le(this.timeline)/1e3}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||this.
isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}get others(){
return this.partner?[C(this.partner)]:this.members.filter(e=>e.principal!==this.account.principal).map(e=>e.name)}show(e){
if(e<=this.count)return;this.count=e;let{device:t,changed:i}=this.account,r=n=>o=>{this[n]=o,i()};this.#e.forEach(n=>n()),
this.#e=[t.window(this.id,0,e,r("withReplies")),t.view(this.id,{withoutReplies:!0,count:e},r("window"))]}reach(e){let{messages:t=[],
older:i}=this.withReplies??{},r=u(t[0])-e;!i||r<=0||t.length<this.count||this.show(this.count+Math.min(this.count,r+ai/2))}openThread(e){
e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new Ts(this.account,this.id,e):void 0,this.replies?.show(
this.count),this.account.changed())}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.id,page_size:1e3}},
i=await this.account.device.call(t).catch(()=>{});!i?.list_participants||e!==this.#t||(this.permissions=i.list_participants.
conversation??{},this.members=(i.list_participants.participants??[]).map(({user:r,role:n})=>({principal:r,name:C(r),moderator:n===
"PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.splice(0).forEach(e=>e()),this.
window=void 0,this.withReplies=void 0,this.count=0}};var Qn=2e3,Os=class{constructor(e,t,i){this.principal=e;this.device=t;this.changed=i}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#i="";#r=-1/0;async watch(e,t){
let i=JSON.stringify([e,t]);i!==this.#i&&(this.#i=i,t!==this.#t&&(this.#t=t,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,t?[t]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(i=>this.#s(i)),this.changed()}take({
presence:e,receipt:t,signal:i}){if(e&&this.online.set(C(e.user),!!e.devices),t&&this.#s(t),i?.type==="typing"&&i.timelines?.
includes(this.#t)&&i.sender!==this.principal){let n=C(i.sender);clearTimeout(this.typing.get(n)),this.typing.set(n,setTimeout(
()=>this.stopTyping(n),2*Qn))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#r<Qn)return;this.#r=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,t,i){return e.filter(r=>(this.#e.get(r)?.[t]??
0)>=i)}#s(e){if(e.timeline!==this.#t)return;let t=C(e.reader),{delivered:i=0,read:r=0}=this.#e.get(t)??{};this.#e.set(t,
{delivered:Math.max(i,Number(e.delivered_seq_id??0)),read:Math.max(r,B(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var Ps=class{constructor(e,t,i,r){this.principal=e;this.device=t;this.backend=i;this.changed=r;this.user=C(e),this.live=
new Os(e,t,r),t.status(n=>{let o=n.phase==="online"&&this.status?.phase!=="online";this.status=n,n.phase==="online"?this.
live.readCursors():this.live.online.clear(),(o||this.current?.members.length===0)&&this.current?.readMembers(),r()}),t.outbox(
n=>{this.outbox=n,r()}),t.timelines(n=>this.#a(n.filter(o=>o.id.startsWith("conv/")))),t.totals(({badge:n,mutedMentions:o=0})=>{
this.badge=n+o,r()})}principal;device;backend;changed;user;live;status;outbox=[];badge=0;openId="";#e=new Map;#t=[];#i;#r;#s=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#e.get(this.openId);
return e?.title?e:void 0}open(e){let t=this.#e.get(this.openId);t&&t.id!==e&&(t.close(),this.device.follow(t.id,L.Background)),
this.openId=e,(!t||t.id!==e)&&this.#n(e),this.#a(this.#t)}async leave(e){this.#s.add(e);try{await this.backend.leave(e)}catch(t){
throw this.#s.delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.
timeline.left?void 0:this.current,t=e?.members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.flatMap(r=>r.
partner??[])]);i.delete(this.principal),this.live.watch([...i].slice(0,1024).sort(),e?.id??"")}take(e){e.kind==="news"&&
this.live.take(e.frame),e.kind==="history_changed"&&this.current?.openThread(0),!(e.kind!=="arrived"||e.timeline!==this.
openId)&&(this.live.stopTyping(C(e.new.sender)),e.new.sender===xs&&this.current?.readMembers())}#n(e){this.#r?.(),this.#i=
void 0,this.#r=void 0,!(!e||this.#e.has(e))&&(this.#r=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&(this.#i=t,this.#a(
this.#t))}))}#o(){let e=this.current;!e||e.count>0||(this.device.follow(e.id,L.OnScreen),e.show(ai),e.readMembers())}#a(e){
this.#t=e,e.some(i=>i.id===this.#i?.id)&&(this.#i=void 0);let t=this.#e;this.#e=new Map;for(let i of this.#i?[this.#i,...e]:
e){if(i.left&&this.#s.delete(i.id)){this.forget(i.id);continue}let r=t.get(i.id)??new Ms(this,i);r.timeline=i,this.#e.set(
i.id,r),t.delete(i.id)}t.forEach(i=>i.close()),this.#o(),this.changed()}};var Ss=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),Yn=[...Ss.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function Xn(s,e,t){let i=Me(t);if(!Ss.has(i))return;let r=s.get(i)??new Set;t.attributes?.on==="true"?r.add(e):r.delete(
e),r.size>0?s.set(i,r):s.delete(i)}function Zn({summary:s,oldReactions:e},t){let i=new Map([...e].map(([r,n])=>[r,{key:r,
count:n.size,own:n.has(t)}]));for(let{key:r,count:n,own:o}of s?.reactions??[]){let a=i.get(r)??{count:0,own:!1};i.set(r,
{key:r,count:n+a.count-Number(o&&a.own),own:o||a.own})}return[...i.values()]}async function kr({device:s,openId:e,user:t},i,r){
let n=i.oldReactions.get(r)?.has(t);if(n){let o={target:String(i.seq),on:"false"};await s.send(e,{type:"reaction",payload:r,
attributes:o,silent:!0})}i.summary?.reactions.some(o=>o.key===r&&o.own)?await s.unreact(e,i.seq,r):n||await s.react(e,i.
seq,r)}async function eo({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.seq}/${i}`],
limit:20}});return[...new Set([...t.oldReactions.get(i)??[],...(r?.messages??[]).map(o=>C(o.sender))])].join(", ")+(r?.has_more?
" and others":"")}function He(s,e){let t=document.body.appendChild(Be(s)),i=p(t,"form");return ws(i,r=>e(r).then(()=>t.close())),p(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>oi(i,()=>r().then(()=>t.close()))}}function to(s){
let{form:e,run:t}=He("picker",async()=>{});K(p(e,".emojis"),Yn.map(i=>f("button",{type:"button","data-emoji":i},i))),ke(
e,({emoji:i})=>i&&t(()=>s(i))),p(e,"button").focus()}var io=s=>s.split(/[\s,]+/).filter(Boolean);async function so({backend:s,
conversations:e},t){let{form:i,run:r}=He("create",async l=>{let d={title:l("title"),members:io(l("members")),open:!!l("o\
pen"),hide_history:!!l("hide")},c=e.find(b=>b.timeline.attributes?.["tidemark.import.source"]&&!b.isGroup&&b.writable&&b.
title===d.members.join(" ")),h=!d.title&&!d.open&&!d.hide_history;t(h&&c?c.id:await s.create(d))});ke(i,({join:l})=>l&&r(
()=>s.join(l).then(t)));let n=new Set(e.filter(l=>!l.timeline.left).map(l=>l.id)),a=(await s.openGroups().catch(()=>[])).
filter(({id:l})=>!n.has(l)).map(({id:l,title:d})=>f("li",{},f("span",{},d),f("button",{type:"button",class:"plain","data\
-join":l,"aria-label":"Join "+d},"Join")));K(p(i,".people"),a),p(i,".directory").hidden=a.length===0}async function ro(s){
let{account:e,id:t}=s,{form:i,run:r}=He("members",o=>e.backend.add(t,io(o("members"))));p(i,".leave").onclick=()=>r(()=>e.
leave(t)),ke(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o)));let n=()=>K(p(i,".people"),s.members.map(o=>od(s,o)));n(),
await s.readMembers(),n()}function od({account:s,moderates:e},{name:t,moderator:i}){let r=t===s.user,n=r||s.live.online.
get(t),o=[r&&"you",i&&"moderator",n&&!r&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","dat\
a-remove":t,"aria-label":"Remove "+t};return f("li",{class:Ne({online:n}),"data-key":t},f("span",{},t,o&&f("small",{}," "+
o)),e&&!r&&f("button",a,"Remove"))}var oo="chat.devices",no=["laptop","phone","tablet"],ao=()=>{},he=()=>JSON.parse(localStorage.getItem(oo)??"[]");function lo(s){
addEventListener("storage",ao=s),s()}function xr(s){localStorage.setItem(oo,JSON.stringify(s)),ao()}var co=()=>`${no[he().
length%no.length]}-${crypto.randomUUID().slice(0,8)}`;function Dt(s){let e=he(),t=e.findIndex(i=>i.device===s.device);xr(
t<0?[...e,s]:e.with(t,s))}var uo=s=>xr(he().filter(e=>e.device!==s)),mo=(s,e)=>xr(he().map(t=>t.device===s?{...t,cut:e}:
t)),Tr=s=>he().some(e=>e.device===s&&e.cut);var Mr="service-worker.js",ad=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>Mr});async function ho(s){
await navigator.serviceWorker.register(ad?.createScriptURL(Mr)??Mr);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var As=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return he().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await ho(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await ho(this.#e)),this.#t(!0)}async turnOff(){!he().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=he().find(i=>i.device===this.device);t&&Dt({...t,push:e})}};function fo(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var po=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),dd=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function go({
id:s,attributes:e},t){let{reply_to:i="",reply_seq_id:r}=e,n=!r&&dd.test(s)&&/^[1-9]\d*$/.test(i);return t.find(o=>(n?String(
o.seq):o.id)===i)}function _s({sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s} (${e}\
)`:s}function Or({attributes:s}){let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({title:i,
name:r,url:n,path:o})=>{let a=e(i)||e(r)||e(o).split("/").at(-1)||"unnamed",l=[n,o].map(e).find(d=>/^https?:/.test(d));return l?
`File: ${a} ${l}`:`File: ${a}`})}catch{return[]}}var Rs=s=>s.text||(Or(s)[0]??"");var bo={recalled:!0,text:"Message removed",attributes:{},tags:[]},ld=s=>!!q(s)||"revision"in s&&!!s.revision?.redacted&&
!!s.silent,di=s=>s.type!=="reaction"&&s.type!=="about"&&!ld(s),Pr=({reason:s})=>s==="PARTICIPANTS_CHANGED"||s==="DIVERGE\
D";function Ds(s){return{id:s.message_id,seq:u(s),sender:C(s.sender),text:Me(s),oldReactions:new Map,time:new Date(s.client_time??
s.server_time),attributes:s.attributes??{},edited:!!(s.revision??s.attributes?.edited),tags:H(s),root:oe(s),notice:s.sender===
xs,...s.revision?.redacted&&bo}}function Ct(s,e){return{id:s.id,seq:0,sender:e,text:Me(s),oldReactions:new Map,time:new Date(
s.clientTime||s.sinceMillis),attributes:s.attributes,pending:s,tags:H(s),root:oe(s)}}function st(s,e){let t=Number(s?.timeline.
attributes?.["tidemark.import.start"])||0,i=(s?.messages??[]).filter(a=>u(a)>=t),r=i.filter(di).map(a=>({...Ds(a),summary:s?.
summaries?.[u(a)]})),n=new Map(r.map(a=>[a.seq,a])),o=(a,l)=>{let d=l.type==="reaction"&&n.get(Number(l.attributes?.target));
d&&Xn(d.oldReactions,a,l)};i.forEach(a=>o(C(a.sender),a));for(let a of s?.pending??[]){if(a.kind==="append"){di(a)?r.push(
Ct(a,e)):a.reason?Object.assign(n.get(Number(a.attributes.target))??{},{pending:a}):o(e,a);continue}let l=a.kind==="reca\
ll"?bo:{text:Me(a),tags:H(a),edited:!0},d=n.get(a.target);Pr(a)?r.push({...Ct(a,e),...l}):d&&Object.assign(d,{pending:a},
!a.reason&&l)}return r}var Sr=s=>new Intl.DateTimeFormat(void 0,s).format,yo=s=>s.toDateString()===new Date().toDateString(),
cd=Sr({dateStyle:"long"}),ud=Sr({dateStyle:"medium"}),Ar=Sr({timeStyle:"short"}),_r=s=>yo(s)?"Today":cd(s),vo=s=>yo(s)?Ar(
s):ud(s);var wo=await Hn(),md=200,Cs=class{constructor(e){this.account=e}account;#e="";#t;#i;get answered(){return!!this.#t}ask(e,t){
let i=JSON.stringify([e,[...t].sort()]);if(!wo||i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,
new AbortController];let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#r(e,t,r).catch(()=>{});!n||r.aborted||
(this.#t=n,this.account.changed())},md)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),
sender:C(t.sender),time:new Date(t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?f("mark",{},i):i)}))}async#r(e,t,i){
i.throwIfAborted();let{backend:r,principal:n,user:o}=this.account,a=await r.token(),l=n===o?t.map(d=>({timeline:d})):[{prefix:"\
conv/"}];return(await Promise.all(l.map(d=>hd({query:e,...d},a,i)))).flat()}};async function hd(s,e,t){let i=await fetch(
wo+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:t,body:JSON.stringify({...s,type:"text",page_size:50})});if(!i.ok)throw new Error(await i.text());return(await i.
json()).hits??[]}var Rr={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},Dr=50,Es=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=p(e,".search"),this.#t=new Cs(t),this.#e.oninput=t.changed,ke(e,({folder:r,conversation:n,seq:o})=>{n&&i(n,Number(
o??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#r=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#r;K(p(this.root,".folders"),Object.keys(Rr).
map(a=>this.#s(a)));let t=this.#e.value.trim(),i=this.account.conversations.filter(Rr[this.#i]);this.#t.ask(this.account.
status?.phase==="online"?t:"",i.map(a=>a.id));let r=t?await this.#d(i,t):i.map(a=>this.#o(a));if(e!==this.#r)return;K(p(
this.root,".list"),r.slice(0,t?Dr:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.length}\
 found ${n}${r.length>Dr?`, ${Dr} shown`:""}`;I(p(this.root,".note"),t?o:r.length?"":"No conversations yet")}#s(e){let t={
"data-folder":e,"aria-pressed":String(e===this.#i)};return f("button",t,e,ko(this.account.conversations.filter(Rr[e])))}#n(e){
let{outbox:t,user:i}=this.account,r=t.findLast(o=>o.timeline===e.id&&o.kind==="append"&&di(o)),{newest:n}=e.timeline;return r?
Ct(r,i):n&&di(n)?Ds(n):void 0}#o(e){let t=this.#n(e),i=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}: `:
"",r=this.account.outbox.some(d=>d.timeline===e.id&&Pr(d)),n=e.lifetime?"No messages":"No messages yet",o=r?"Not sent: o\
pen to decide":t?i+Rs(t):n,a=e.timeline.left?"You are no longer a member":o,l=e.id===this.account.openId&&"true";return f(
"li",{"data-key":e.id},f("button",{class:"row","data-conversation":e.id,"aria-current":l},...this.#a(e,t),f("span",{class:"\
flags"},e.lifetime>0&&Be("timed"),e.timeline.muted&&Be("muted"),e.timeline.pinned&&Be("pinned")),f("span",{class:"last"},
f("span",{class:"preview"},a),!!e.timeline.unreadMentions&&f("span",{class:"at",role:"img","aria-label":"mentions you"},
"@"),ko([e]))))}#a(e,t){let i=!e.isGroup&&this.account.live.online.get(e.title),r=f("span",{class:Ne({avatar:!0,group:e.
isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[ks(e.title,r),f("strong",{},e.title),i&&f(
"span",{class:"unseen"},"online"),t&&f("time",{},vo(t.time))]}async#d(e,t){let i=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu");return(await Promise.all(e.map(async n=>{let o=(await this.account.device.messages(n.id)).filter(d=>d.type===
"text").map(Ds),a=o.filter(d=>!d.recalled&&i.test(d.text)),l=new Set([...a,...o.filter(d=>d.recalled)].map(d=>d.seq));return[
...a.map(d=>({c:n,...d,excerpt:fd(d.text,i)})),...this.#t.hits(n.id).filter(d=>!l.has(d.seq)).map(d=>({c:n,...d}))]}))).
flat().filter(n=>!n.c.isGone(n.seq)).sort((n,o)=>+o.time-+n.time).map(n=>f("li",{"data-key":`${n.c.id} ${n.seq}`},f("but\
ton",{class:"row found","data-conversation":n.c.id,"data-seq":n.seq},...this.#a(n.c,n),f("span",{class:"preview"},`${n.sender}\
: `,...n.excerpt))))}};function ko(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=it(s.map(n=>n.timeline)),r=e?" unread":
t?"marked as unread":"unread, muted";return i>0&&f("span",{class:Ne({badge:!0,dot:!e,quiet:!t})},e>0&&String(e),f("span",
{class:"unseen"},r))}function fd(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",s.slice(Math.max(0,i-
30),i),f("mark",{},r),s.slice(n,n+30),s.length>n+30&&"\u2026"]}var Cr=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,xo=s=>s.replace(/(?<![.-])[.-]+$/,"");function To(s,e){let t=xo(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function Er(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(Cr)].flatMap(([,n=""])=>{let o=To(n,
r)??(e.length===0&&xo(n));return o?o==="all"?je:It(e.find(a=>a.name===o)?.principal??i+o):[]})}function Mo(s){let e=[...s.
matchAll(Cr)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var Oo=({tags:s},e)=>s.includes(je)||s.includes(
It(e));function Po(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>C(
i.slice(1)));return s.split(Cr).flatMap((i,r)=>{if(r%2===0)return[i];let n=To(i,t)?.length;return n?[f("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var pd=6,Ls=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#n(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#r(){return Mo(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#r)
this.#n(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#s().slice(0,pd),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,K(e,this.#e.map((i,r)=>f("li",{id:`${e.id}-${r}`,role:"option","\
data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&f("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#s(){let e=this.account.current,t=this.#r?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#n(e){let t=this.#r;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var gd=16,js=class{constructor(e,t){this.account=t;let i=p(e,".composer");this.#e=p(i,"textarea"),this.#t=p(e,".context"),
this.#i=p(e,".refusal"),this.#r=new Ls(p(i,".offers"),this.#e,t),p(this.#t,"button").onclick=()=>this.#d(),i.onsubmit=r=>{
r.preventDefault(),this.#l()},this.#e.oninput=()=>{this.#s.set(this.#n,{about:this.#o.about,text:this.#e.value}),I(this.#i,
""),t.live.signalTyping()},this.#e.onkeydown=r=>{if(this.#r.take(r))return r.preventDefault();r.key==="Escape"&&this.#d(),
!(r.key!=="Enter"||r.shiftKey||r.isComposing)&&(r.preventDefault(),i.requestSubmit())}}account;#e;#t;#i;#r;#s=new Map;get#n(){
return`${this.account.current?.replies?.root??0} ${this.account.openId}`}get#o(){let e=this.#s.get(this.#n)??{text:""},{
about:t,text:i}=e;return t&&this.account.current?.isGone(t.line.seq)?{text:t.edit?"":i}:e}reply(e){this.#a({text:this.#o.
about?.edit?"":this.#o.text,about:{line:e,edit:!1}})}edit(e){this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.
focus()}render(){let{text:e,about:t,refusal:i=""}=this.#o;this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.
account.current?.replies?"Reply in the thread":"Write a message",this.#r.render(),I(this.#i,i),this.#t.hidden=!t,p(this.#t,
"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.line.text}`:""}#a(e){this.#s.set(this.#n,e),this.
render(),this.focus()}#d(){this.#a({text:this.#o.about?.edit?"":this.#o.text})}async#l(){let{device:e,openId:t,current:i}=this.
account,r=this.#n,n=this.#o,{about:o}=n,a=n.text.trim();if(!a||!i)return;let l=o?.edit?o.line:void 0,d=bd(a,i,l);if(d.length>
gd)return this.#a({...n,refusal:"That is too many mentions for one message."});if(d.includes(je)&&!i.mayMentionAll&&!l?.
tags.includes(je))return this.#a({...n,refusal:"Only moderators can mention @all here."});let c=o&&(o.edit?o.line.attributes:
po(o.line)),h={type:"text",payload:a,attributes:c,tags:d};this.#a({text:""});try{await(o?.edit?e.edit(t,o.line.seq,h):e.
send(t,h))}catch(b){this.#s.set(r,{...n,refusal:b.message}),this.render()}}};function bd(s,e,t){let i=Er(t?.text??"",e),
r=t?.tags.filter(n=>!i.includes(n))??(e.replies?[Ie(e.replies.root)]:[]);return[...new Set([...r,...Er(s,e)])]}function So(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden)return;let{id:n,read:o,complete:a,
unreadMentions:l,nextMention:d=0}=r,c=0;e&&(c=s.replies?yd(s,o):a),l&&(c=t(d)?d:Math.min(c,d-1));let h=r.stale&&s.account.
status?.phase==="online";c>o&&!h&&i.markRead(n,c),e&&s.replies?.markRead()}function yd({withReplies:s,replies:e,account:t},i){
let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;let n=s.messages.find(o=>u(o)>i&&!o.silent&&B(o.sender)!==
t.principal&&oe(o)!==e?.root);return n?u(n)-1:s.timeline.complete}var vd=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Lr(s){return s.split(vd).flatMap((e,t)=>{if(t%2===0)return[e];let i=wd(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[f("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function wd(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}var kd={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function Ao(s,e,t){let i=d=>d.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.
window?.tagged?.count??0,e.filter(d=>d.root).length),o=[...e,...st(r?s.window:s.withReplies,s.account.user)],a=e.flatMap(
(d,c)=>{let[h,b]=[e[c-1],e[c+1]],T=_r(d.time),S=!h||_r(h.time)!==T,ne=S&&f("li",{class:"day"},T);if(d.notice)return[ne,f(
"li",{class:"notice","data-key":d.id},d.text)];let z=S||h.seq===r||_s(h)!==_s(d),{pending:J,recalled:X}=d,U=i(d),Ae=!b||
!i(b)||!b.seq,_e=J?.state==="queued"||J?.state==="unknown",li=!U&&Oo(d,s.account.principal),rt=Ne({message:!0,own:U,mentioned:li,
first:z,recalled:X,waiting:_e,failed:J?.reason}),Lt=f("strong",{class:Ne({sender:!0,unseen:U||!z||!s.isGroup})},_s(d)),{
reply_to:nt,topic:ci,forwarded_from:$e}=d.attributes,ui=nt?go(d,o):void 0,F=!!nt&&!(r&&ui?.seq===r);return[ne,f("li",{class:rt,
"data-key":d.id,"data-seq":d.seq,tabindex:-1},f("div",{class:"bubble"},ks(d.sender,Lt),ci?jr(`Topic: ${ci}`):F&&Td(ui),!!$e&&
jr(`Forwarded from ${$e}`),...Or(d).map(jr),f("span",{class:"text"},...Lr(d.text).flatMap(ot=>Po(ot,d))),f("time",{},d.edited&&
!X&&"edited \xB7 ",Ar(d.time)),d.seq>0&&!X&&s.mayReact&&Md(s,d,d.id===t)),!X&&Od(s,d,d.id===t),!r&&xd(d,d.id===t),J?Pd(J):
U&&Ae&&!d.root&&!r&&!s.timeline.left&&Sd(s,d.seq)),d.seq===r&&f("li",{class:"divider"},_o(n))]});return[!!r&&s.isGone(r)&&
f("li",{class:"divider"},"The first message is not available"),...a]}var _o=s=>s===1?"1 reply":`${s||"No"} replies`;function xd({
id:s,root:e,summary:t},i){let{count:r=0,unread:n=0}=t?.replies??{},o={class:"replies","data-do":"Thread","data-id":s,tabindex:!i&&
-1};return e?f("button",o,"In a thread"):r>0&&f("button",o,_o(r),n>0&&f("span",{class:"badge"},` ${n} new`))}var jr=s=>f(
"span",{class:"detail"},...Lr(s));function Td(s){return f("span",{class:"quote"},f("span",{class:"unseen"},"In reply to "),
s?`${s.sender}: ${Rs(s)}`:"an earlier message")}function Md(s,e,t){let i=e.sender===s.account.user,r={"data-id":e.id,tabindex:!t&&
-1},n=c=>f("button",{...r,"data-do":c},c),o=[...Ss].map(([c,h])=>f("button",{...r,class:"emoji","data-do":"React","data-\
emoji":c,"aria-label":h},c)),a=f("button",{...r,class:"emoji","data-do":"Pick","aria-label":"More reactions"},"+"),l=!s.
replies&&!e.root,d=[n("Reply"),l&&n("Thread"),i&&n("Edit"),i?n("Recall"):s.moderates&&n("Remove")];return f("div",{class:"\
actions"},...s.writable?d:[],...o,a)}function Od(s,e,t){let i=Zn(e,s.account.user);return i.length>0&&f("div",{class:"re\
actions"},...i.map(({key:r,count:n,own:o})=>f("button",{"data-do":"React","data-id":e.id,"data-emoji":r,"aria-pressed":String(
o),tabindex:!t&&-1,disabled:!s.mayReact&&""},f("bdi",{},r),` ${n}`)))}function Pd({id:s,state:e,reason:t,detail:i}){let r=(o,a=o)=>!!t&&
f("button",{"data-do":o,"data-id":s},a);if(t==="PARTICIPANTS_CHANGED")return f("p",{class:"state"},"The server was resto\
red, and the members may have changed. Send this to those who are here now?",r("Retry","Send"),r("Discard"));if(t==="DIV\
ERGED")return f("p",{class:"state"},"Not applied: the server has lost the message",r("Discard"));let n=t==="REFUSED"&&i?
`: ${i}`:t&&` (${t})`;return f("p",{class:"state"},kd[e],n,r("Retry"),r("Discard"))}function Sd(s,e){let t=s.account.live.
reached(s.others,"read",e),i=s.account.live.reached(s.others,"delivered",e);if(!s.isGroup||!t.length)return f("p",{class:"\
state"},t.length?"Read":i.length?"Delivered":"Sent");let r=f("summary",{},`Read by ${t.length} of ${s.others.length}`);return f(
"details",{class:"receipt"},r,t.join(", "))}var Et={week:604800,day:86400,hour:3600,minute:60,second:1},Ad=[0,30,5*Et.minute,Et.hour,Et.day,Et.week,4*Et.week];function Ir(s){
let[e,t]=Object.entries(Et).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function Ro({account:s,id:e,lifetime:t}){
let{form:i}=He("lifetime",n=>s.backend.setLifetime(e,Number(n("seconds")))),r=[...new Set([...Ad,t])].sort((n,o)=>n-o);K(
p(i,".timers"),r.map(n=>f("label",{class:"choice"},f("input",{type:"radio",name:"seconds",value:n,checked:n===t&&""}),n?
Ir(n):"Off"))),p(i,":checked").focus()}async function Do(s){if(await s.readMembers(),!s.permissions)throw new Error("The\
 permissions are unknown while the device is offline.");let{form:e}=He("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));p(e,"[name=react]").checked=!!s.permissions.readers_react,
p(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var Co=36e5;function Eo(s){let{account:e,id:t,timeline:i}=s,{device:r}=e,n={[i.pinned?"Unpin":"Pin to the top"]:()=>r.pin(
t,!i.pinned),"Mute for an hour":()=>r.muteUntil(t,Date.now()+Co),"Mute for a day":()=>r.muteUntil(t,Date.now()+24*Co),"M\
ark as unread":()=>(e.open(""),r.setMarkedUnread(t,!0)),"Clear and hide until the next message":()=>(e.open(""),r.hide(t))};
i.unread>0&&(n["Mark all as read"]=()=>r.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&(n["Disappearing me\
ssages\u2026"]=async()=>Ro(s)),s.moderates&&(n["Permissions\u2026"]=()=>Do(s));let{form:o,run:a}=He("options",l=>e.backend.
rename(t,l("title")));p(o,"h2").textContent=s.title,p(o,".rename").hidden=!s.moderates,p(o,"input").value=s.title,K(p(o,
".choices"),Object.keys(n).map(l=>f("button",{type:"button",class:"plain","data-action":l},l))),ke(o,({action:l})=>l&&a(
n[l]))}function jo(s){let{user:e}=s.account,t=st(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...st(n,e)].find(l=>l.seq===r);return[...a?[a]:[],...st(o,e),...Lo(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
..._d(s,t),...Lo(s)].sort((r,n)=>i(r)-i(n))}function _d({window:s,withReplies:e,account:t},i){let r=st(s&&e,t.user).filter(
d=>d.root),n=new Set(i.map(d=>d.seq)),o=new Set(i.filter(d=>!d.notice).map(d=>d.seq)),a=new Map(r.filter(d=>d.seq).map(d=>[
d.root,d])),l=d=>a.get(d.root)===d&&!o.has(d.root);return r.filter(d=>!d.seq||(d.pending?.reason||l(d))&&!n.has(d.seq))}
function Lo({id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&q(t);return i?{...Ct(t,e.user),
text:`${i.removed?"Take back":"React"} ${i.key}`}:[]})}var Rd=40,Io=24,Is=class{constructor(e,t){this.root=e;this.account=t;this.#e=new js(e,t),this.#t=p(e,".scroll"),this.#i=
p(e,".messages"),p(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.timeline.muted),p(e,".options").onclick=()=>Eo(
t.current),p(e,".forget").onclick=()=>t.forget(t.openId),p(e,".older").onclick=()=>{let i=t.current?.replies??t.current;
i?.show(i.count+ai)},p(e,".in-thread button").onclick=()=>this.#a(0),p(e,".jump").onclick=()=>this.#d(),this.#i.onpointerover=
({target:i})=>this.#l(i.closest(".reactions button")),p(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),
ke(this.#i,i=>this.#g(i.do,i.id,i.emoji)),this.#t.onscroll=()=>this.#c(),this.#t.onkeydown=i=>this.#h(i),this.#t.addEventListener(
"focusin",t.changed),this.#t.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#r=[];#s;open(e,t){this.account.
open(e);let i=this.account.current;i?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),i?.openThread(0),
this.#s=t,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:t,root:i}=this;I(p(i,"h3"),e.title);let r=!e.writable&&
!e.timeline.left&&"read-only";I(p(i,".presence"),[r,Cd(e),Dd(e)].filter(Boolean).join(" \xB7 ")),p(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;p(i,".members").hidden=!e.isGroup||n,p(i,".mute").hidden=n,p(i,".opti\
ons").hidden=n,p(i,".composer").hidden=!e.writable,p(i,".gone").hidden=!n,I(p(i,".gone p"),n?"You were removed from this\
 group, or left it on another device.":""),p(i,".older").hidden=!e.hasOlder,p(i,".in-thread").hidden=!e.replies,p(i,".li\
fetime").hidden=!e.lifetime,I(p(i,".lifetime span"),e.lifetime?`Messages disappear after ${Ir(e.lifetime)}`:""),p(i,".ju\
mp").hidden=!e.timeline.unreadMentions||n,I(p(i,".jump .badge"),String(e.timeline.unreadMentions??""));let o=[...t.live.
typing.keys()],a=o.length?`${o.join(", ")} ${o.length>1?"are":"is"} typing\u2026`:"";I(p(i,".typing"),a),this.#r=jo(e),K(
this.#i,Ao(e,this.#r,this.#n()?.dataset.key)),this.#e.render(),this.#u(e),this.#c()}#n(){return this.#i.querySelector(".\
message:focus-within")}#o(e){return this.#i.querySelector(`[data-seq="${e}"]`)}#a(e){let t=this.account.current,i=t.window?.
messages.find(r=>u(r)===t.replies?.root);t.openThread(e),this.#s=i?u(i):0,this.#t.scrollTop=0,this.render(t)}#d(){let{id:e,
nextMention:t}=this.account.current.timeline;t&&(this.open(e,t),this.account.device.markRead(e,t))}async#l(e){let t=this.#r.
find(({id:i})=>i===e?.dataset.id);!e||!t||e.title||(e.title=await eo(this.account,t,e.dataset.emoji).catch(()=>""))}#u(e){
if(this.#s===void 0)return;this.#s&&e.reach(this.#s);let t=e.withReplies?.messages.find(n=>u(n)===this.#s);if(t&&oe(t)&&
!e.replies)return e.openThread(oe(t));let i=matchMedia("(pointer: coarse)").matches?this.#t:this.#e,r=this.#s?this.#o(this.#s):
i;r?.focus(),r&&(this.#s=void 0)}#c(){this.account.current&&So(this.account.current,this.#t.scrollTop>-Rd,e=>{let t=this.#o(
e)?.getBoundingClientRect(),{top:i,bottom:r}=this.#t.getBoundingClientRect();return!!t&&t.bottom>i+Io&&t.top<r-Io})}#h(e){
let t={ArrowUp:-1,ArrowDown:1}[e.key];if(!t)return;e.preventDefault();let i=[...this.#i.querySelectorAll(".message")],r=this.#n();
(r?i[i.indexOf(r)+t]:i.at(-1))?.focus()}#g(e,t,i){let{device:r,openId:n}=this.account,o=this.#r.find(a=>a.id===t);switch(this.#e.
focus(),e){case"Reply":return o.root&&!this.account.current?.replies&&this.#a(o.root),this.#e.reply(o);case"Thread":return this.#a(
o.root||o.seq);case"Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return kr(
this.account,o,i);case"Pick":return to(a=>kr(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(
n,t)}}};function Dd({timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],
{weekday:"short",hour:"numeric",minute:"2-digit"})}function Cd({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.
left||i&&t.length===0)return"";let n=e.some(l=>s.live.online.has(l)),o=e.filter(l=>s.live.online.get(l)).length,a=t.length===
1?"1 member":`${t.length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var Ed={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},qs=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#s("h2").textContent=
r;let n=this.#s(".network");n.onchange=()=>mo(e.device,!n.checked),this.#s(".sign-out").onclick=()=>this.#l(),this.#n(vr(
t)).catch(o=>I(this.#s(".trouble"),o.message))}seat;showBadge;element=Be("device");#e;#t;#i=!1;#r=0;followSwitch(){this.#s(
".notify").ariaPressed=String(!!this.#t?.on);let e=Tr(this.seat.device);this.#s(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,I(this.#s(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#r||=requestAnimationFrame(()=>{this.#r=0,this.#d()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#s(e){return p(this.element,e)}async#n(e){let{user:t,device:i}=this.seat;this.
seat.credentials||(this.seat.credentials=await bs(t,i),Dt(this.seat));let{principal:r,session:n}=this.seat.credentials,o=new gs(
n),a=await yr({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:h=>Tr(i)?{send(){},close(){}}:
e(h),onEvent:h=>this.#a(h)}),l=new Ps(r,a,o,this.changed),d=new Is(this.#s(".thread"),l),c=new Es(this.#s(".side"),l,(h,b)=>d.
open(h,b));this.#e={account:l,sidebar:c,thread:d},this.#s(".new").onclick=()=>so(l,h=>d.open(h,0)),this.#s(".members").onclick=
()=>ro(l.current),this.#s(".back").onclick=()=>{let h=l.openId;l.open(""),this.#d(),c.focus(h)},l.open(sessionStorage.getItem(
i)??""),this.#o(new As(i,o)),this.followSwitch()}async#o(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;let[
t,i]=[this.#s(".notify"),this.#s(".trouble")],r=n=>I(i,n.message);t.hidden=!1,t.onclick=()=>{I(i,""),(e.on?e.turnOff():e.
turnOn()).catch(r)},await e.renew().catch(r)}#a(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&I(this.#s(
".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==
t?.openId||e.new.type!=="text")return;let[i,r]=[this.#s(".announcer"),C(e.new.sender)],n={"data-in":e.timeline,"data-at":e.
new.seq_id};r!==t.user&&i.append(f("span",n,`${r}: ${Me(e.new)} `)),i.childElementCount>10&&i.firstElementChild.remove()}#d(){
if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,{status:r,outbox:n,current:o}=e,
a=r?.phase??"connecting";this.element.dataset.phase=a;let l=a!=="online"&&n.length?` \xB7 ${n.length} to send`:"",d=a===
"online"&&!r?.clusterAvailable;if(I(this.#s(".phase"),d?"Waiting for the cluster":Ed[a]+l),(a==="failed"||a==="stopped")&&
I(this.#s(".trouble"),r?.error?.message??""),a!=="failed"){for(let c of[".new",".members"])this.#s(c).disabled=this.#i;this.
element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId);for(let c of this.#s(".announcer").
querySelectorAll("span"))(c.dataset.in!==o?.id||o?.isGone(Number(c.dataset.at)))&&c.remove();e.watch(),t.render(),o&&i.render(
o)}}async#l(){let e=this.#e?.account,t=e?.outbox.length;if(t&&!confirm(`Sign out, and lose what this device has not sent\
 (${t})?`))return;let{user:i,device:r,credentials:n}=this.seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),
await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${n?.principal??i}#${r}`),uo(r)}};var Ld=await Bn(),fe=new Map,re=p(document,"#sign-in"),qr=p(document,"#add"),qo=document.title;function Uo(){let e=[...new Map(
[...fe.values()].reverse().map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${qo}`:qo;document.
title!==t&&(document.title=t)}function Us(s){re.hidden=!s&&fe.size>0,qr.hidden=!re.hidden,p(re,"#three").hidden=fe.size>
0,p(re,"#cancel").hidden=fe.size===0,re.hidden||p(re,"input").focus()}async function Fo(...s){for(let e of s){let t=co();
Dt({user:e,device:t,credentials:await bs(e,t)})}re.reset(),Us(!1)}qr.onclick=()=>Us(!0);p(re,"#cancel").onclick=()=>{Us(
!1),qr.focus()};p(re,"#three").onclick=()=>oi(re,()=>Fo("histo","ronin","sydney"));ws(re,async s=>{await Fo(s("user")),p(
re.previousElementSibling,".network").focus()});lo(()=>{let s=he();for(let[e,t]of fe)s.some(i=>i.device===e)||(t.close(),
fe.delete(e));for(let e of s){if(!fe.has(e.device)){let t=new qs(e,Ld,Uo);fe.set(e.device,t),re.before(t.element)}fe.get(
e.device).followSwitch()}Uo(),Us(!1)});fo((s,e)=>fe.get(s)?.show(e));document.addEventListener("visibilitychange",()=>fe.
forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof M&&s.reason.reason==="CLOSED"&&s.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
