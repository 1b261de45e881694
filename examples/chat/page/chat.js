var S=class extends Error{constructor(i,n,s){super(n,s);this.reason=i}reason;name="DeviceError"},ve=class extends S{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function F(t,e){return t instanceof S?t:new S(e,String(t),{cause:t})}var Ce=()=>new S(
"CLOSED","the device is closed"),N=(t="the device is not connected")=>new S("OFFLINE",t);var Zt={};function B(t,e,i){if(t)return t;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":"";
throw new S("UNSUPPORTED",`${n}There is no ${e} here: ${i}`)}function Os(t,e,i){if(t?.byteLength===e)return new Uint8Array(
t);throw new S("INVALID_ARGUMENT",`${i} of setCryptography must return ${e} bytes`)}function ei(t){return Zt.randomBytes?
Os(Zt.randomBytes(t),t,"randomBytes"):(B(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes t\
o setCryptography"),crypto.getRandomValues(new Uint8Array(t)))}function Ge(){let t=ei(16);return t[6]=t[6]&15|64,t[8]=t[8]&
63|128,Array.from(t,i=>i.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function Ke(t){
if(Zt.sha256)return Os(await Zt.sha256(t),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",t,"buffer");let i=B(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograph\
y");return new Uint8Array(await i.digest("SHA-256",t))}async function As(){for(let t of["TextEncoder","atob","btoa"])B(globalThis[t],
t,"add a polyfill");ei(1),await Ke(new Uint8Array(1))}var fa,Ds,V=t=>(fa??=new(B(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(t);function re(t){let e="";for(let i of typeof t==
"string"?V(t):t)e+=String.fromCharCode(i);return btoa(e)}function hn(t=""){let e=atob(t),i=new Uint8Array(e.length);for(let n=0;n<
i.length;n++)i[n]=e.charCodeAt(n);return i}function ht(t){return t.length/4*3-(t.endsWith("==")?2:t.endsWith("=")?1:0)}var _s=t=>hn(
t.payload),ae=t=>(Ds??=new(B(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Ds.decode(_s(t))),l=t=>Number(t??0),
u=t=>l(t?.seq_id),de=(t="")=>t.split("#",1)[0]||t;function We(t){let[e="",i=""]=/\.(\d+)/.exec(t)??[];return BigInt(Date.
parse(t.replace(e,"")))*1000000n+BigInt(i.padEnd(9,"0").slice(0,9))}var D=t=>t?Date.parse(t):0;function z(t,e){for(let i=0,
n=Math.min(t.length,e.length);i<n;i++)if(t.charCodeAt(i)!==e.charCodeAt(i))return t.codePointAt(i)-e.codePointAt(i);return t.
length-e.length}var Ve=class{#e;constructor(e){this.#e=Array.from(e,i=>i.charCodeAt(0))}raw(e){for(let i of e)this.#e.push(i);return this}fixed(e,i){
let n=atob(e??"");for(let s=0;s<i;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let i=BigInt(e);return this.u32(Number(BigInt.asUintN(32,i>>32n))).u32(Number(BigInt.asUintN(
32,i)))}text(e=""){let i=V(e);return this.u32(i.length).raw(i)}async hash(e){return re((await Ke(new Uint8Array(this.#e))).
subarray(0,e))}},gt=t=>new Ve(`tidemark timeline 1
`).raw(V(t)).hash(16),bt=t=>new Ve("").raw(V(t)).hash(18);async function ye(t){if(t.revision)return t.revision.original_content_hash??
"";let e=Object.entries(t.attributes??{}).sort(([n],[s])=>z(n,s)),i=new Ve(`tidemark content 1
`).text(t.sender).text(t.type).u32(e.length);for(let[n,s]of e)i.text(n).text(s);return t.client_time?i.raw([1]).u64(We(t.
client_time)):i.raw([0]),i.raw(await Ke(hn(t.payload))).hash(32)}async function pa(t,e){let{source:i,revises:n}=e;if(!i&&
n?.compacted)return e.digest??"";let s=new Ve(`tidemark ${i?"reference":n?"revision":"message"} 1
`);return s.fixed(t,16).u64(e.seq_id).u64(e.server_time?We(e.server_time):1n<<63n).text(e.message_id),i?s.text(i.timeline).
u64(i.seq_id).fixed(i.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await ye(
e),32).raw([0]),s.hash(16)}async function ti(t,e){let i=await pa(t,e).catch(()=>"");return!!i&&i===e.digest}var v=(t,e=Number.MAX_SAFE_INTEGER)=>({first:t,last:e});function R(t,e){for(let i=0,n=t.length;i<n;){let s=i+n>>>1,o=t[s];
if(o.last<e)i=s+1;else if(o.first>e)n=s;else return o}}function ii(t,e){return e.last<e.first||(R(t,e.first)?.last??-1)>=
e.last}function H(t,e){if(e.last<e.first)return t;let i=[],n=[];for(let s of t)s.last+1<e.first?i.push(s):s.first>e.last+
1?n.push(s):e=v(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...i,e,...n]}function we(t,e){if(e.last<e.first)
return t;let i=[];for(let n of t)n.first<e.first&&i.push(v(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&i.push(v(
Math.max(n.first,e.last+1),n.last));return i}function vt(t,e){return t.map(i=>v(Math.max(i.first,e.first),Math.min(i.last,
e.last))).filter(i=>i.first<=i.last)}var yt="a",ni=t=>"t"+t,Re=(t,e)=>`m${t}${Es(e)}`,wt=t=>"p"+t,kt=t=>"o"+Es(t),Es=t=>t.toString(16).padStart(16,"0");async function Ie(t,e,i){
return(await t.scan(e,i)).map(([n,s])=>{try{let o=JSON.parse(s);if(o?.constructor!==Object)throw new TypeError("no objec\
t");return o}catch(o){throw ze(`the record ${JSON.stringify(n)} cannot be read`,o)}})}function ze(t,e){return new S("COR\
RUPT","the local store is damaged: "+t,{cause:e})}var si=()=>new S("NEWER","the local store was written by a newer versi\
on");async function Cs(t,e,i){let[n]=await Ie(t,yt,yt),s=n??{layout:i.length,reader:e,history:""},o=()=>({deletes:[],puts:new Map(
[[yt,JSON.stringify(s)]])});if(n||await t.commit(o()),s.reader!==e)throw new S("OTHER_ACCOUNT","the local store belongs \
to another account: "+s.reader);if(!(s.layout>=0&&s.layout<=i.length))throw si();for(let r of i.slice(s.layout)){s.layout++;
let a=o();await r(t,a),await t.commit(a)}return s}var oi=t=>t.commit({deletes:[["","\uFFFF"]],puts:new Map});var O={Background:0,Followed:1,OnScreen:2},w={NoDoubt:0,Suspected:1,Restored:2},ri=t=>!/^(inbox\/|settings\/|_)/.test(t),
Rs=["newest","attributes","role","left","joinedMillis","hidden","hiddenAt","rewound","cleared","hiding","audience","clea\
redTo","recalled","unreached","dropped","leftAt","lostAfterMillis","muted","mutedUntilMillis","pinned","markedUnread","d\
ialogAttributes","dialog","unsent"],ai="tidemark.silent";function ce(t,e=0){return{id:t,priority:O.Background,intervals:[],
floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,activityMillis:0,
doubt:w.NoDoubt,listed:!1,fromNow:!1}}var Je={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},xt={...Je,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1};function ke(t){let e=new Map(t.map(i=>[i.id,{t:i,turn:i.turn}]));return(i="")=>e.has(i)&&e.get(i).turn===
e.get(i).t.turn}var Ue="broadcast",te=-1/0;function ci(t,e){return Object.assign(ce(t.id),t,{saved:e,parked:new Map,holeSince:te,
lastPush:te,wanted:[],revised:void 0,uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,writing:0,returned:!1,...xt})}
var I=t=>t.doubt!==w.NoDoubt||t.fromNow||!!t.joinedMillis;function $(t){t.doubt||=w.Suspected}function xe(t,{type:e="",payload:i="",
attributes:n={}}){return{...t,type:e,payload:i,attributes:n}}var gn=t=>!t.source&&!!t.revises,St=t=>!t.revises&&!t.silent,
di=class{constructor(e,i,n){this.config=e;this.store=i;this.account=n;this.settings="settings/"+e.user,this.inbox="inbox\
/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={
modern:!1,previews:0,unfollowed:[]};listing={dialogs:!1};mutesDue=0;hearsOfMutes=!1;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){
return e===this.inbox||!this.config.withoutPushes&&(e===Ue||e===this.deviceInbox)}isConversation(e){return e.startsWith(
this.config.conversations||"conv/")}mayHaveDialog(e){return ri(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&
!!e.dialog?.exists}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||
e.refused)}get reader(){return this.account.reader}change(e=""){let i=this.timelines.get(e);return i&&this.touched.add(i),
i}async create(e,i){let n=ci(ce(e,i));return n.stale=e!==this.inbox,n.unseen=!0,i===0&&(n.digest=await gt(e)),this.timelines.
set(e,n),this.touched.add(n),n}storeAccount(){this.batch.puts.set(yt,JSON.stringify(this.account))}deleteKey(e){this.batch.
puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.
wake??e)}async read(e,i){let n=this.written.get(e.id),s=[],o;for(let r of vt(e.intervals,i))for(let a=r.first;a<=r.last;a++){
let d=n?.get(a)??(o??=await this.#e(e.id,a,i.last)).get(a);if(!d)throw ze(`message ${a} of ${e.id} is missing`);s.push(d)}
return s}async#e(e,i,n){let s=await Ie(this.store,Re(e,i),Re(e,n));return new Map(s.map(o=>[u(o),o]))}async get(e,i){return R(
e.intervals,i)&&(await this.read(e,v(i,i)))[0]}async shown(e,i){return await this.get(e,i)??(u(e.newest)===i?e.newest:void 0)}put(e,i){
let n=u(i);this.written.has(e.id)||this.written.set(e.id,new Map);let s=gn(i)||this.refersToConversation(i)?xe(i,{}):i;this.
written.get(e.id).set(n,s),this.#t(e,s),e.intervals=H(e.intervals,v(n,n))}#t(e,i){let[n,s]=[u(i),u(e.newest)];!St(i)||this.
isFeed(e.id)||n<s||n===s&&l(i.revision?.revision)<l(e.newest?.revision?.revision)||(s>0||n===e.complete)&&(e.newest=i)}refersToConversation(e){
return!!e.source&&this.isConversation(e.source.timeline??"")}drop(e,i){if(vt(e.intervals,i).length===0)return;e.intervals=
we(e.intervals,i),this.batch.deletes.push([Re(e.id,i.first),Re(e.id,i.last)]);let n=this.written.get(e.id);n?.forEach((s,o)=>R(
e.intervals,o)||n.delete(o))}};var Qe=1e3,li=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=te;outboxPausedUntil;ackAt;grants=0};
function M(t,e,i,n){let s=t.link,{grants:o}=s;s.busy.add(e),s.waiting.set(++s.lastId,async r=>{s.busy.delete(e),await n(
r),s.grants!==o&&mi(t)}),t.out.frames.push({id:String(s.lastId),...i})}function _(t,e){t.link.pausedUntil=Math.max(t.link.
pausedUntil,t.now+(e?.retry_after_millis||Qe))}function ui(t,e){if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILA\
BLE")return _(t,e);let i=t.now+(e.retry_after_millis||Qe);t.link.outboxPausedUntil=Math.max(t.link.outboxPausedUntil??te,
i)}function E(t){return!t||t.retry_after_millis!==void 0||(t.status??0)>=500||t.status===401}function Ye(t,e,i){if(i?.title===
"DIVERGED")$(e);else if(i?.title==="HISTORY_CHANGED")t.link.greeted=!1,_(t,i);else if(E(i))_(t,i);else return t.emit({kind:"\
refused",timeline:e.id,reason:i?.title??""}),!0;return!1}function mi(t){let e=Object.keys(Je);for(let i of t.timelines.values())
e.some(n=>i[n])&&Object.assign(t.change(i.id),Je),i.audience?.tooMany&&(t.change(i.id).audience={...i.audience,tooMany:void 0})}function js(t,e){let i=[t].flat(),n=r=>/^(https|wss):/.test(r),s=Math.floor(Math.random()*i.length),o;return r=>{let a=i[s++%
i.length].replace(/\/$/,""),d=o&&(n(o)||!n(a))?o:a;return o=void 0,e(d,{frame(c){o=c.goodbye?.metadata?.elsewhere??o,r.frame(
c)},closed:c=>r.closed(c)})}}var Xe=class extends S{constructor(i){super(i.title??"",`${i.title}: ${i.detail}`);this.problem=
i}problem},ha=3e4,Is=1e4,ga=25e3,Us=8,qs=2**40,fi=class{constructor(e,i){this.options=e;this.owner=i;this.#g(ha),this.#a().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#n=[];#s;#i=!1;#o=qs;#r=0;#d;#c;welcome={};async#a(){let{user:e,
device:i,appVersion:n,dial:s}=this.options,o=await this.options.token?.();this.#i||(this.#s=s({frame:r=>this.#p(r),closed:r=>this.
end(r)}),this.#h({hello:{user:e,device:i,token:o,app_version:n}},r=>{if(!r.welcome)return this.end(N("the gateway has se\
nt no welcome"));this.welcome=r.welcome,this.owner.welcomed(),this.#u(Math.min(Math.max(r.welcome.heartbeat_millis??0,100),
ga)),this.#v(r.welcome)}))}get dialled(){return!!this.#s}end(e){if(!this.#i){this.#i=!0,this.#e.forEach(clearTimeout),this.#s?.
close();for(let i of this.#n.splice(0))i.answered();this.owner.ended(F(e,"OFFLINE"))}}send(e){this.#i||this.#s.send(e)}call(e){
return new Promise((i,n)=>{if(this.#i)throw N();let s={request:e,answered:o=>o?i(o):n(N())};this.#n.push(s)<=Us&&this.#l(
this.#n.length-1)})}#l(e){let i=this.#n[e];i&&this.#h(i.request,n=>{this.#n.splice(this.#n.indexOf(i),1),this.#l(Us-1),i.
answered(n)})}watch(e){let i=this.#c;this.#c=e,i||this.#m()}#m(){let e=this.#c;this.#h({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:i})=>{i&&E(i)?this.#f(Qe,()=>this.#m()):this.#c!==e?this.#m():this.#c=void 0})}probe(){
let e=Date.now(),i=this.#s.pongTime??Is;this.#g(i);let n=this.#h({ping:{}},({pong:s={}})=>this.#b(e,s));this.#f(i,()=>this.#t.
delete(n))}#p(e){if(this.#i)return;if(this.#r++,e.goodbye)return this.end(new Xe(e.goodbye));let i=l(e.id);if(i<qs)return this.
owner.frame(e);let n=this.#t.get(i);this.#t.delete(i),n?.(e)}#h(e,i){let n=++this.#o;return this.#t.set(n,i),this.send({
...e,id:String(n)}),n}#f(e,i){if(this.#i)return;let n=setTimeout(()=>this.#e.delete(n)&&i(),Math.min(e,2**31-1));this.#e.
add(n)}#g(e){let i=this.#r;this.#f(e,()=>this.#r===i&&this.end(N("the gateway is silent")))}#u(e){let i=Date.now()+e;this.
probe(),this.#f(e,()=>{Date.now()>i+e+Is?this.end(N("the device has slept")):this.#u(e)})}#b(e,i){let n=Math.abs(Date.now()-
e)/2,s=this.#s.clockStep??1,o=Math.round(l(i.clock_millis)+s/2-e-n),r=Math.ceil(n+s/2)+1,a=this.#d,d=a&&Math.abs(o-a.clockOffset)>
r+a.clockError;l(i.clock_millis)&&(!a||r<=a.clockError||d)&&(this.#d={clockOffset:o,clockError:r}),this.owner.pong(!!i.cluster_available,
this.#d)}#v({expires_in_millis:e}){let{token:i}=this.options;if(e===void 0||!i)return;let n=l(e)/2,s=r=>this.#v(r?.welcome??
{expires_in_millis:String(n)}),o=async()=>this.#h({renew:await i()},s);this.#f(Math.max(n,100),()=>o().catch(()=>s()))}};var ba=1e3,Ls=3e4,pi=class{constructor(e,i){this.options=e;this.subscriber=i;let{signal:n}=this.#r;globalThis.addEventListener?.(
"online",()=>this.#d(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#p()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#n=0;#s;#i=!0;#o=!1;#r=new AbortController;setOnline(e){
this.#i=e,this.#a(e?"connecting":"offline")}fail(e){this.#r.abort(),this.#a("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw N();return this.#e.call(e)}#d(e){this.#i&&
this.status.phase!=="stopped"&&this.#a(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#a("connecting")}#a(e,i){this.status.phase!=="failed"&&(this.#e?.end(N()),clearTimeout(
this.#t),this.#n=0,this.#l(e,i),e==="connecting"&&this.#p())}#l(e,i){this.#m({phase:e,error:i&&{reason:i.reason,message:i.
message}})}#m(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#p(){let e=Date.now(),i=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof ve&&queueMicrotask(()=>n.end(s)),s}},n=new fi({...this.options,
token:this.options.token&&i},{welcomed:()=>{this.#m({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#s&&n.watch(this.#s)},frame:s=>this.subscriber.frame(s),pong:(s,o)=>this.#m({clusterAvailable:s,...o}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#o||=n.dialled&&!(s instanceof Xe),Date.
now()-e>Ls&&(this.#n=0),this.#h(s)}});this.#e=n}#h(e){if(e instanceof ve)return this.#l("stopped",e);let i=e instanceof Xe?
e.problem:void 0;if(i?.title==="REPLACED"&&this.#o)this.#o=!1;else if(!E(i)||i?.status===401&&!this.options.token)return this.#l(
"stopped",e);let n=Math.random()*Math.min(ba*2**this.#n++,Ls);this.#l("connecting",e),this.#t=setTimeout(()=>this.#p(),i?.
retry_after_millis??n)}};var hi="REVISION_CONFLICT";async function Ns(t,e){let i={...e};return(await t.shown(t.timelines.get(i.timeline),i.target))?.
silent&&(i.attributes={[ai]:"",...i.attributes}),t.config.overwritingEdits||(i.expectedRevision??=await bn(t,i)),i}var Fs=(t,e)=>t.
expectedRevision!==void 0&&t.timeline===e.timeline&&t.target===e.target;async function bn(t,e){let i=await t.shown(t.timelines.
get(e.timeline),e.target),n=t.outbox.filter(s=>s.state==="sent"&&Fs(s,e));return i&&Math.max(l(i.revision?.revision),...n.
map(s=>s.expectedRevision+1))}function Bs(t,e){for(let i of t.outbox)!Fs(e,i)||i.order<=e.order||i.state!=="queued"||i.expectedRevision===
e.expectedRevision&&(i.expectedRevision++,t.batch.puts.set(kt(i.order),JSON.stringify(i)))}var Ze="DIVERGED",kn=256,xn=(t=[],e)=>t.filter(i=>i!==e),Hs=(t,e)=>[...xn(t,e),e].slice(-kn),vn=(t,e)=>de(e?.sender)===t.
config.user,yn=class{constructor(e,i,n,s){this.r=e;this.t=i;this.equal=n;this.first=s}r;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){
let{r:i,t:n}=this,s=u(e.revises);this.#e.set(u(e),e),this.#t.has(s)||this.#t.set(s,l(e.revises.revision)-1),!(!e.revises.
redacted||!vn(i,e)||s<this.first||R(n.intervals,s))&&this.recalls.push({...await wn(i,n,s),reason:s>this.equal?Ze:""})}async takeMessage(e){
let{r:i,t:n,equal:s}=this,o=u(e),r=this.#e.get(u(e.revision));if(o<=s&&u(e.revision)<=s)return;if(e.revision?.redacted){
if(!vn(i,e)&&!vn(i,r))return;o<=s?this.recalls.push(await wn(i,n,o)):this.#n(e);return}let{type:a,payload:d,attributes:c}=e,
p={timeline:n.id,type:a,payload:d,attributes:c,maybe:!0,restored:gi(n)};if(o>s&&e.sender===i.reader)this.writes.push({...p,
kind:"append",id:e.message_id,clientTime:e.client_time});else if(o<=s&&r?.sender===i.reader){let h=i.config.overwritingEdits?
void 0:this.#t.get(o)??0;this.writes.push({...p,kind:"edit",id:r.message_id,target:o,expectedRevision:h})}}#n(e){this.writes=
this.writes.filter(i=>i.id!==e.message_id),e.sender!==this.r.reader&&(this.t.recalled=Hs(this.t.recalled,e.message_id))}async adapt(e){
let{r:i,equal:n}=this,s=await i.get(this.t,e.target);if(!s||e.reason===Ze)return;if(e.target>n&&e.kind==="recall")return this.#n(
s),G(i,e);if(e.reason)return;let o=this.writes.find(a=>a.target===e.target||a.kind==="append"&&a.id===s.message_id),r=this.#t.
get(e.target);if(e.target>n&&o)Object.assign(o,{type:e.type,payload:e.payload,attributes:e.attributes}),G(i,e);else if(e.
target<=n&&r!==void 0){if(this.writes=this.writes.filter(a=>a!==o),e.expectedRevision===void 0)return;e.expectedRevision=
r+Math.max(0,e.expectedRevision-l(s.revision?.revision)),tt(i,e)}}};async function et(t,e,i,n){let s=new yn(t,e,i,n),o=(await t.
read(e,v(Math.max(1,n)))).filter(r=>!r.source);for(let r of o)u(r)>i&&u(r.revises)>0&&await s.takeEntry(r);for(let r of o)
r.revises||await s.takeMessage(r);for(let r of t.outbox)r.timeline===e.id&&r.target>0&&r.state!=="sending"&&r.state!=="s\
ent"&&await s.adapt(r);return[...s.recalls,...s.writes]}async function wn(t,e,i){return{kind:"recall",id:await bt(`${t.reader}\
 ${t.account.history} ${i}
`),timeline:e.id,target:i,restored:!0}}function Sn(t,e,i){for(let n of t.outbox)n.timeline!==e.id||n.state==="sending"||
n.reason===Ze||(n.state==="sent"?G(t,n):n.target>i&&le(t,n,Ze))}function qe(t,e,i,n=""){let s=t.outbox.filter(o=>o.timeline===
e.id&&it(o)&&i.length>0);for(let o of i){if(Te(t,e.id,o.id))continue;let r=Mt(t,o);r.maybe=!!o.maybe,o.restored&&(r.restored=
!0),o.reason||n?le(t,r,o.reason||n):Se(t,r)}for(let o of s){let r=Tn(t);G(t,o),o.order=r,t.outbox.push(o),Se(t,o)}}async function $s(t,e,i){
e.recalled?.includes(i.message_id)&&(e.recalled=xn(e.recalled,i.message_id),i.revision?.redacted||qe(t,e,[await wn(t,e,u(
i))]))}function Gs(t,e){return!!t.restored&&t.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Ks(t,e,i){
t.floor=Math.min(t.floor,Math.max(1,i)),t.clearedTo&&t.clearedTo<=e+1?(t.cleared=t.clearedTo,t.floor=Math.max(t.floor,t.
clearedTo),t.hiddenAt===t.clearedTo&&(t.hiding=!0)):t.clearedTo=void 0,t.hiddenAsked=!1,t.hiding||(t.hiddenAt=void 0)}function Tt(t,e,i){
!i&&!t.account.quit?.includes(e)||(t.account.quit=(i?Hs:xn)(t.account.quit,e),t.storeAccount())}async function Ws(t){for(let e of t.
account.quit??[])if(t.timelines.get(e)?.listed){if(t.account.missed)Tt(t,e,!1);else if(t.account.restored){let i=await bt(
`${t.reader} ${t.account.history}
`);Te(t,e,i)||Mt(t,{kind:"leave",id:i,timeline:e})}}t.account.restored&&(t.account.restored=void 0,t.storeAccount())}function Vs(t){
let e=t.timelines.get(t.inbox);return!t.account.restored||t.hasWholeInbox()&&(e.doubt===w.NoDoubt||e.refused)}var va=256,bi=t=>t.config.user+"#tidemark.hidden";function zs(t,e){e>t.read||(t.read=e-1,t.readAcked=Math.min(t.readAcked,
t.read),t.rewound=!0,t.uncounted=!0)}async function Mn(t,e,i){let n=Math.max(e.complete,u(e.newest))+1;n>e.floor&&(e.cleared=
n,e.clearedTo=n,yi(e),await q(t,e,n)),i&&(e.hiddenAt=e.floor,e.hiding=!0)}var Pt=t=>!t.unackable&&(t.read>t.readAcked||!!t.
rewound||!!t.cleared);function Pn(t,{timeline:e="",floor_seq_id:i}){let n=t.timelines.get(e);n&&l(i)>(n.hiddenAt??0)&&(t.
change(e).hiddenAt=l(i))}async function On(t,e){let i=e.receipt;if(i.reader===bi(t))return Pn(t,i);if(i.reader===t.config.
user){let n=t.change(i.timeline);n&&l(i.read_seq_id)<n.readAcked&&(n.stale=!0,n.overtaken=!0),n?await An(t,n,l(i.read_seq_id),
l(i.floor_seq_id)):wi(t)}t.emit({kind:"news",frame:e})}async function An(t,e,i,n){e.rewound||(e.readAcked=Math.max(e.readAcked,
i),i>e.read&&(e.read=i,e.uncounted=!0,e.overtaken=!0)),await q(t,e,n)}function vi(t,e,i){let n={"ack stored":t.reader,"a\
ck read":t.config.user,hide:bi(t)}[e],s=e==="ack read"&&!!i[0].rewound,o=i.filter(c=>e!=="ack read"||!!c.rewound===s).slice(
0,va),r=ke(o),a=o.map(c=>wa(c,e)),d={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};M(t,e==="hide"?"ack read":e,{
ack:d},c=>{if(!c.ack&&(e!=="hide"||E(c.problem)))return _(t,c.problem);let p=new Map(c.ack?.failed?.map(h=>[h.timeline,h.
error?.reason]));for(let[h,y]of o.entries())e!=="ack stored"&&t.listing.dialogs&&!p.has(y.id)&&ya(t,y.id),r(y.id)&&(t.change(
y.id),p.has(y.id)?(y.unackable||=p.get(y.id)!=="TIMELINE_NOT_FOUND",p.get(y.id)!=="PERMISSION_DENIED"&&$(y)):y.unackable||
ka(y,e,a[h],s))})}function ya(t,e){let i=t.change(e);!i||!t.mayHaveDialog(e)||(i.uncounted=!0,(!i.dialog?.exists||i.dialog.
markedUnread&&i.unsent?.markedUnread===void 0)&&ue(t))}function wa(t,e){if(e==="ack stored")return{timeline:t.id,delivered_seq_id:String(
t.complete)};if(e==="hide")return{timeline:t.id,floor_seq_id:String(t.hiddenAt)};let i={timeline:t.id};return(t.rewound||
t.read>t.readAcked)&&(i.read_seq_id=String(t.read)),!t.rewound&&t.cleared&&(i.floor_seq_id=String(t.cleared)),i}function ka(t,e,i,n){
let s=l(i.read_seq_id),o=l(i.floor_seq_id);e==="ack stored"?t.delivered=Math.max(t.delivered,Math.min(l(i.delivered_seq_id),
t.complete)):e==="hide"?o>=(t.hiddenAt??0)&&(t.hiding=void 0):(t.readAcked=Math.max(t.readAcked,Math.min(s,t.read)),n&&s<=
t.read&&(t.rewound=void 0,t.readAcked=s),o>=(t.cleared??0)&&(t.cleared=void 0))}function T(t,e,i){if(!t)throw new S("INVALID_ARGUMENT",`${e} ${i}`)}function At(t,e,i){T(typeof e=="string"&&!/\p{Cs}/u.
test(e),t,"must be valid Unicode"),T(V(e).length<=i,t,`must have at most ${i} bytes`)}function Ot(t,e,i){T(/^\P{Cc}+$/u.
test(e),t,"must not be empty, or contain control characters"),At(t,e,i)}var Dn=t=>Ot("timeline",t,320),Js=t=>/^[^\p{Cc}\p{Cs}]+$/u.
test(t)&&V(t).length<=320;function J(t,e){T(Number.isSafeInteger(e)&&e>=0,t,"must be a whole number, and not negative")}
function Qs({user:t,device:e,maxBehind:i=0}){Ot("user",t,255),T(!/#|^_|^role:/.test(t),"user",'must not contain "#", or \
begin with "_" or "role:"'),Ot("device",e,64),Ot("user#device",`${t}#${e}`,255),J("maxBehind",i)}function Ys(t){let{kind:e,
id:i,timeline:n,target:s=0,type:o,payload:r,attributes:a,clientTime:d,expectedRevision:c}=t;Dn(n),Ot("message_id",i,255),
At("type",o??"",255),T(ht(r??"")<=262144,"payload","must have at most 256 KiB");let p=Object.entries(a??{}).flat();for(let ee of[
...p,p.join("")])At("attributes",ee,4096);T(a?.[""]===void 0,"attributes","must not have an empty key"),T(!d||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(d)&&!isNaN(Date.parse(d)),"client_time","must be in RFC 3339"),J("target",s);let y=e==="edit"||e==="recall",Z=y?s>0:
(e==="append"||e==="leave")&&s===0;T(Z,"kind","must be append or leave without a target, or edit or recall with one"),c!==
void 0&&(T(y,"expectedRevision","goes with an edit or a recall only"),J("expectedRevision",c))}var xa=9223372036854,Sa=1024,Ta=100;function W(t,e){let i=Object.entries(t??{}).filter(([n,s])=>s!==void 0&&!e?.(n,s));return i.
length>0?Object.fromEntries(i):void 0}function _n(t,e){let i=typeof e.muted=="boolean"?e:t;return W({...t,muted:i?.muted,
mutedUntilMillis:i?.mutedUntilMillis||void 0,pinned:e.pinned??t?.pinned,markedUnread:e.markedUnread??t?.markedUnread,attributes:W(
{...t?.attributes,...e.attributes})})}function Ma(t,e){let i={...t,attributes:W(t?.attributes,(n,s)=>e.attributes?.[n]===
s)};return i.muted===e.muted&&i.mutedUntilMillis===e.mutedUntilMillis&&(i.muted=i.mutedUntilMillis=void 0),i.pinned===e.
pinned&&(i.pinned=void 0),i.markedUnread===e.markedUnread&&(i.markedUnread=void 0),W(i)}function Me(t={},e){if(!e)return t;
let i=_n(t,e),n=e.muted===void 0?t.timed:void 0;return W({...i,timed:n,attributes:W(i?.attributes,s=>e.attributes?.[s]===
"")})??{}}function Xs(t,e,i){let n=t.timelines.get(e),s=i.mutedUntilMillis??0;T(!!n&&!n.left&&t.mayHaveDialog(e),"timeli\
ne","must be a conversation that the user has"),T(s===0||!!i.muted,"mutedUntilMillis","goes only with muted set to true");
let o=Number.isInteger(s)&&s>=0&&s<=xa;T(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");let r=_n(
n.unsent,i);if(!W(i.attributes))return r;T(i.attributes[""]===void 0,"attributes","must not have an empty key");let a=Object.
entries(Me(n.dialog,r).attributes??{}).flat();for(let d of[a,so(e,r).remove_attributes])for(let c of[...d,d.join("")])At(
"attributes",c,Sa);return r}function yi(t){t.markedUnread&&(t.unsent=_n(t.unsent,{markedUnread:!1}))}function Dt(t,{kind:e="\
append",timeline:i,type:n}){if(!(e!=="append"||i!==t.settings||!n?.startsWith("mute/")))return t.timelines.get(n.slice(5))}
var _t=({payload:t})=>({muted:t===re("true")});function Zs(t,e){let i=Dt(t,e);i&&(t.change(i.id).unsent=W({...i.unsent,muted:void 0,
mutedUntilMillis:void 0}))}function eo(t,e){return t.outbox.filter(i=>!i.reason&&i.state!=="sent"&&Dt(t,i)===e).map(_t).
at(-1)}function En(t,e){let i=Dt(t,e);!i||e.state==="sending"||(t.mutesDue=0,e.state==="sent"&&(!t.account.token||i.dialog?.
exists&&!e.maybe)&&(t.change(i.id).dialog=Me(i.dialog,_t(e))))}function to(t,e){if(e.left)return{};let i=W(Me(Me(e.dialog,
eo(t,e)),e.unsent),(n,s)=>!s)??{};return!i.mutedUntilMillis||i.timed&&t.hearsOfMutes||(i.mutedUntilMillis>t.now?t.mutesDue=
Math.min(t.mutesDue,i.mutedUntilMillis):i.muted=i.mutedUntilMillis=void 0),i}function io(t){let e=!!(t.link&&t.listing.synced);
if(!(t.now<t.mutesDue&&e===t.hearsOfMutes)){t.hearsOfMutes=e,t.mutesDue=1/0;for(let i of t.timelines.values()){let n=to(
t,i);(n.muted!==i.muted||n.mutedUntilMillis!==i.mutedUntilMillis)&&t.change(i.id)}}}function no(t,e){let{muted:i,mutedUntilMillis:n,
pinned:s,markedUnread:o,attributes:r,hiddenBefore:a=0}=to(t,e);Object.assign(e,{muted:i,mutedUntilMillis:n,pinned:s,markedUnread:o});
let d=W(r);JSON.stringify(d)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=d),e.listed||=t.isSynced(e)&&!e.left,
e.hidden=Math.max(e.hiddenAt??0,a)>=e.floor&&!e.newest&&e.unread===0||void 0}function so(t,e){return{timeline:t,muted:e.
muted,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).toISOString():
void 0,set_attributes:Me({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(i=>!e.attributes[i]).sort(
z)}}function oo(t,e){return t.listing.dialogs&&!e.unsettable&&!Pt(e)&&!eo(t,e)}function ro(t,e){let i=e.slice(0,Ta).map(
o=>[o,o.unsent]),n=ke(e),s={user:t.config.user,partial_success:!0,updates:i.map(([o,r])=>so(o.id,r))};M(t,"ack read",{update_dialogs:s},
({update_dialogs:o,problem:r})=>{if(ki(r))return xi(t);if(!o&&E(r))return ui(t,r);for(let[a,d]of i){let c=r?.title??o?.failed?.
find(p=>p.timeline===a.id)?.error?.reason;t.change(a.id)===a&&(!c||n(a.id))&&Pa(t,a,d,c)}})}function Pa(t,e,i,n){if(n?t.
emit({kind:"refused",timeline:e.id,reason:n}):e.dialog=Me(e.dialog,i),!n&&i.mutedUntilMillis&&ue(t),n==="PERMISSION_DENI\
ED"){e.unsettable=!0;return}e.unsent=Ma(e.unsent,n&&i.attributes?{attributes:i.attributes}:i)}var Oa=8,Aa=131072;function Te(t,e,i){return t.outbox.find(n=>n.timeline===e&&n.id===i)}var Tn=t=>(t.outbox.at(-1)?.order??
0)+1;function Mt(t,e){let{kind:i,id:n,timeline:s,target:o=0,type:r="",payload:a="",attributes:d,clientTime:c=""}=e,p={kind:i,
id:n,timeline:s,target:o,type:r,payload:a,attributes:{...d},clientTime:c,order:Tn(t),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:t.now,maybe:!1};return e.expectedRevision!==void 0&&(p.expectedRevision=e.expectedRevision),t.outbox.push(p),
je(t,p,"queued"),p}function tt(t,e){t.batch.puts.set(kt(e.order),JSON.stringify(e))}function je(t,e,i){e.state=i,i==="se\
nt"&&Bs(t,e),En(t,e),tt(t,e),t.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}var Se=(t,e)=>je(t,e,e.maybe?"\
unknown":"queued");function le(t,e,i){e.reason=i,je(t,e,e.maybe?"unknown":"rejected")}function G(t,e){t.outbox=t.outbox.
filter(i=>i!==e),e.state!=="sent"&&En(t,e),t.deleteKey(kt(e.order)),t.emit({kind:"removed",timeline:e.timeline,operation:{
...e}})}async function ao(t,e,i){let n=Te(t,e.id,i.message_id);n&&n.state!=="sent"&&(n.maybe||n.state==="sending")&&i.sender===
t.reader&&await Da(n,i)&&(n.seqId=u(i),n.reason="",delete n.detail,nt(n)&&Rn(e),je(t,n,"sent")),st(t,e)}async function Da(t,e){
if(t.target!==u(e.revises))return!1;let i=xe({sender:e.sender,client_time:t.clientTime},t);return t.kind!=="append"||await ye(
e)===await ye(i)}function st(t,e){for(let i of t.outbox)i.timeline===e.id&&i.state==="sent"&&i.seqId<=e.complete&&G(t,i)}
function co(t){for(let e of t.outbox)e.state==="sent"&&(e.seqId=0,e.maybe=!0,Se(t,e))}function Cn(t){t.link=void 0;for(let e of t.
timelines.values())e.writing=0;for(let e of t.outbox)e.state==="sending"&&(e.maybe=!0,Se(t,e))}var it=t=>!t.reason&&(t.state===
"queued"||t.state==="unknown");function lo(t){let{maxAttempts:e=0,maxAgeMillis:i=0}=t.config;for(let n of t.outbox.filter(
it)){let s=n.sinceMillis+i;e>0&&n.attempts>=e||i>0&&t.now>=s?le(t,n,"GAVE_UP"):i>0&&t.wakeAt(s)}}function uo(t){let e=t.
link.outboxPausedUntil;if(e!==void 0&&t.now<e)return t.wakeAt(e);let i=t.outbox.filter(s=>s.state==="sending"),n=new Set(
i.map(s=>s.timeline));for(let s of t.outbox){let o=t.timelines.get(s.timeline),r=o.doubt!==w.NoDoubt&&!o.refused&&!o.left;
if(!it(s)||r||n.has(o.id))continue;if(s.kind==="leave"&&!t.gateway.modern){le(t,s,"UNSUPPORTED");continue}if(Si(s)){o.left||
o.refused||!t.gateway.modern?le(t,s,Et):n.add(o.id);continue}let a=i.reduce((d,c)=>d+ht(c.payload),ht(s.payload));if(i.length>=
Oa||i.length>0&&a>Aa)return;i.push(s),n.add(o.id),s.attempts++,je(t,s,"sending"),_a(t,o,s)}}function _a(t,e,i){nt(i)&&e.
writing++,M(t,"outbox",Ea(t,i),n=>{let s=t.timelines.get(e.id)!==e;nt(i)&&!s&&(e.writing--,t.pending.add(e),n.problem||mo(
t,e,n.append)),Ca(t,i,n)})}function Ea(t,e){if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[t.config.
user]}};let i={timeline:e.timeline,message_id:e.id,sender:t.reader},n={type:e.type,payload:e.payload,attributes:e.attributes};
if(e.kind==="append")return{append:{...i,...n,client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let s=e.kind===
"edit"?{content:n}:{redact:!0},o=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{
...i,seq_id:String(e.target),...s,...o}}}function Ca(t,e,{append:i,revise:n,set_participants:s,problem:o}){if(e.state!==
"sending")return;let r=u(i??n);if(s)Tt(t,e.timeline,!0),je(t,e,"sent"),G(t,e);else if(Gs(e,o))G(t,e);else if(r>0){let a=t.
change(e.timeline);e.seqId=r,a.announced=Math.max(a.announced,r),je(t,e,"sent"),st(t,a)}else E(o)?(e.maybe||=o?.retry_after_millis===
void 0||o.title==="OUTCOME_UNKNOWN",ui(t,o),Se(t,e)):(e.maybe&&=o?.title!=="MESSAGE_ID_CONFLICT"&&o?.title!==hi,o?.detail&&
(e.detail=o.detail),le(t,e,o?.title??""))}var Et="PARTICIPANTS_CHANGED",Ra=400,nt=t=>t.kind==="append"||t.kind==="edit",Si=t=>!!t.restored&&nt(t)&&it(t),gi=t=>!!(t.
role||t.left||t.audience?.exists);function Rn(t){t.audience?.outdated||(t.audience={...t.audience,outdated:!0})}function mo(t,e,i){
let n=e.audience??{},s=i?.inboxes?l(i.recipients_version):0;if(s>0&&s!==n.version){t.change(e.id).audience={exists:!0,version:s,
outdated:!0};return}let o=s===0||!n.hash;o!==!!n.outdated&&(t.change(e.id).audience={...n,outdated:o})}function fo(t,e){
return t.gateway.modern?gi(e)&&e.audience?.outdated&&!e.audience.tooMany&&e.writing===0?!0:t.outbox.some(i=>i.timeline===
e.id&&Si(i)):!1}function po(t,e){let{turn:i}=e,n={timeline:e.id,page_size:Ra};M(t,"audience",{list_participants:n},async({
list_participants:s,problem:o})=>{!s&&E(o)?(t.link.greeted=!1,_(t,o)):e.turn===i&&e.doubt!==w.Restored&&await Ia(t,t.change(
e.id),s)})}async function Ia(t,e,i){let n=await Ua(i),s=t.outbox.filter(r=>r.timeline===e.id&&Si(r)),o=e.audience?.hash?
e.audience.hash===n:!s.some(r=>r.maybe);for(let r of s)delete r.restored,o?tt(t,r):le(t,r,Et);e.audience={...e.audience,
hash:n,tooMany:!n,outdated:e.writing>0},l(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}async function Ua(t){
if(!t||t.next_page_token)return"";let e=(t.participants??[]).map(i=>`${i.user} ${l(i.first_seq_id)} ${D(i.joined_at)}
`);return bt(e.join("")||String(l(t.recipients_version)))}function ho(t){for(let e of t.outbox){let i=t.timelines.get(e.
timeline);!nt(e)||e.reason||!gi(i)||((e.maybe||e.state==="sending")&&Rn(i),e.restored=!0,tt(t,e))}for(let e of t.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}var go=256,In=t=>t.intervals.length>0||!!t.newest;function ie(t,e){e>t.complete&&(t.unreached=Math.max(t.unreached??0,e))}
function bo(t,{missed_seq_id:e="",recalls:i}={}){/^\d{1,15}$/.test(e)&&ie(t,l(e)),i==="none"&&ie(t,t.complete+1)}async function vo(t,e){
let i=(e.unreached??0)>e.complete;e.left&&i&&In(e)&&(e.dropped=!0,await q(t,e,Math.max(e.complete,u(e.newest))+1)),(e.left||
!i)&&(e.unreached=void 0)}async function yo(t,e,i){let{source:n,revises:s}=i,o=!1;for(let r=u(i)-1;!o&&r>=(e.intervals[0]?.
first??1/0);r-=go)for(let a of await t.read(e,v(Math.max(1,r-go+1),r)))if(a.source?.timeline===n?.timeline){if(o||=u(a.source)<=
u(s),u(a.revises)===u(s))t.put(e,xe(a,{}));else if(u(a.source)===u(s)&&!a.revision?.redacted){let d=xe(a,{});d.revision=
{revision:s?.revision,time:i.server_time,seq_id:n?.seq_id,redacted:!0,original_content_hash:await ye(a)},t.put(e,d),t.emit(
{kind:"revised",timeline:e.id,old:a,new:d})}}}var ko=64,ot={with_previews:!0,max_bytes:262144};function xo(t,e){u(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?t.batch.puts.set(wt(e.id),JSON.stringify(e.newest)):t.deleteKey(wt(e.id)))}var wo=(t,e)=>JSON.stringify(
t)===JSON.stringify(e);async function So(t,e,i){if(!i.preview)return;let n=i.preview.newest??void 0,s=Object.keys(i.preview.
attributes??{}).length>0?i.preview.attributes:void 0;wo(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||l(i.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=l(i.last_seq_id),e.activityMillis=Math.max(e.activityMillis,D(n?.server_time)),wo(e.newest,
n)||(e.newest=n),await To(t,e,i))}function Ct(t){t.newest=void 0,t.unseen=!0,t.stale=!0}var Le=t=>t.gateway.modern&&t.gateway.
previews>0;var qa={quiet:100,age:1e3},ja={quiet:500,age:5e3},La=256,Na=64,Fa=1e3,Ba=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function Un(t){return t.wanted.length>0&&(t.wanted=t.intervals.reduce(we,t.wanted)),t.wanted}function Ha(t){
let e=Un(t),i=t.complete+1;for(let[n,{derived:s}]of[...t.parked].sort(([o],[r])=>o-r))s||(e=H(e,v(i,n-1)),i=n+1);return H(
e,v(i,t.announced)).slice(0,Na)}function $a(t){let{quiet:e,age:i}=t.priority===O.OnScreen?qa:ja;return t.wanted.length>0?
te:Math.min(t.lastPush+e,t.holeSince+i)}function Mo(t,e){let i=e.reduce((r,a)=>Math.min(r,$a(a)),1/0);if(t.now<i)return t.
wakeAt(i);let n=e.slice(0,La),s=n.map(r=>{let a=Ha(r);return r.revised=void 0,{timeline:r.id,after_seq_id:String(a[0].first-
1),priority:Ba[r.priority],only:a.map(d=>({first:String(d.first),last:String(d.last)}))}});t.stats.pulls++;let o=ke(n);M(
t,"pull",{sync:{reader:t.config.user,limit:Fa,have:s}},async({sync:r,problem:a})=>{if(r)return Ga(t,n,o,r);let d=n.find(
({id:c})=>c===a?.metadata?.timeline);if(!d)return _(t,a);o(d.id)&&(a?.title==="PERMISSION_DENIED"&&await Rt(t,t.change(d.
id))||(d.refused=Ye(t,t.change(d.id),a)))})}async function Ga(t,e,i,n){Pe(t,n.history);let s=new Map(n.timelines?.map(o=>[
o.timeline?.timeline,o]));for(let o of e){if(!i(o.id))continue;let r=s.get(o.id),a=t.change(o.id).floor;if(I(o))continue;
await q(t,o,Math.max(l(r?.timeline?.first_seq_id),l(r?.cursor?.floor_seq_id)));let d=r?.messages??[];await Po(t,o,d,r?.previous_digest);
for(let c of d)await Ti(t,o,{message:c});d.length===0&&o.floor===a&&!(r??n).has_more&&$(o)}}var Mi=(t,e)=>!!t.config.maxBehind&&(t.isConversation(e.id)||e.id===t.inbox);function It(t,e,i){return Mi(t,e)&&!I(e)&&i-
e.complete>t.config.maxBehind}function Oo(t,e){return e.priority===O.Background||e.subscribed||e.probed||t.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Mi(t,e)}async function Ao(t,e){t.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===t.inbox?at(t,!0):(t.drop(e,v(1)),e.stale||=e.counted<e.announced,e.previewed<e.announced&&Ct(e)),
e.turn++,e.wanted=[],rt(t,e),await qn(t,e,e.announced)}async function qn(t,e,i){i>e.complete&&(e.complete=i,e.delivered=
i,e.consumed=i,e.announced=Math.max(e.announced,i),e.counted=Math.max(e.counted,i),e.digest="",st(t,e)),await me(t,e)}async function Do(t,e,i,n,s){let o=D((await t.get(e,n))?.server_time)||+s;for(let r of t.timelines.values()){let a=r.left&&
r.leftAt||1/0;r.doubt!==w.Restored||t.isFeed(r.id)||a<=i||(t.change(r.id).leftAt=void 0,o&&a>n&&(r.lostAfterMillis=Math.
min(o,r.lostAfterMillis??o)))}U(t)}var _o=t=>t.left&&t.doubt===w.Restored&&!t.leftAt;async function Ut(t,e,i){if(!e.lostAfterMillis)
return;let n=(await t.read(e,v(1,i-1))).find(o=>D(o.server_time)>e.lostAfterMillis);if(!n)return;e.lostAfterMillis=void 0;
let s=await et(t,e,u(n)-1,1);qe(t,e,s.filter(o=>o.kind!=="recall"),Et)}var Ka=900;async function Wa(t,e){let i=new Map([[e.complete+1,await gt(e.id)]]);e.complete>0&&e.digest&&i.set(e.complete,
e.digest);let n=e.intervals[0]?.first??1/0;for(let r=0,a=e.complete+1;a>n;r=Math.max(1,2*r)){a=Math.max(e.complete-r,n);
let d=await t.get(e,a);d&&i.set(a,d.digest)}let s=e.between?await t.read(e,e.between):[],o=Math.floor(s.length/Ka)+1;for(let[
r,a]of s.entries())(r%o===0||r===s.length-1)&&i.set(u(a),a.digest);return[...i].sort(([r],[a])=>r-a).map(([r,a])=>({seq_id:String(
r),digest:a}))}function jn(t,e){let i=l(e.differs_at_seq_id);return i>0&&i<=t.complete||l(e.timeline?.last_seq_id)<t.complete}
function Va(t,e){let i=l(e.equal_to_seq_id),n=Math.max(1,l(e.timeline?.first_seq_id)),s={first:Math.max(i,n),last:l(e.differs_at_seq_id)},
o=s.first!==t.between?.first||s.last!==t.between.last,r=vt(t.intervals,{first:Math.max(i+1,n),last:s.last-1});return t.between=
jn(t,e)&&o&&r.length>0?s:void 0,!!t.between}async function Eo(t,e){let i=await Wa(t,e),{announced:n,complete:s,turn:o}=e;
M(t,"verify",{verify:{timeline:e.id,points:i}},async({verify:r,problem:a})=>{if(e.turn!==o||t.change(e.id).complete!==s||
a?.title==="PERMISSION_DENIED"&&await Rt(t,e))return;let d=a?.title==="TIMELINE_NOT_FOUND";!r&&!d&&a?.title!=="MESSAGE_N\
OT_FOUND"?e.refused=Ye(t,e,a):(!r||!Va(e,r))&&await za(t,e,r,d,n)})}async function za(t,e,i,n,s){if(e.id===t.inbox&&e.doubt===
w.Restored){let o=i?jn(e,i):n,r=l(i?.timeline?.first_seq_id),a=l(i?.equal_to_seq_id),d=Math.max(a,r>=e.floor?r-1:0);await Do(
t,e,a,o?d:e.complete,o)}n?await Qa(t,e,s):i?await Ja(t,e,i,s):await q(t,e,e.complete+2),e.doubt=w.NoDoubt,e.lostAfterMillis=
void 0,await me(t,e)}async function Ja(t,e,i,n){if(e.fromNow)return;let s=l(i.timeline?.first_seq_id),o=l(i.timeline?.last_seq_id),
r=l(i.equal_to_seq_id);if(r===0&&await Ut(t,e,s),e.lostAfterMillis=void 0,jn(e,i)){let a=R(e.intervals,e.complete),d=Math.
min(Math.max(r,a?a.first-1:e.complete),o);t.stats.differences++,t.emit({kind:"diverged",timeline:e.id,from:e.complete,to:d});
let c=await et(t,e,r,s);await Io(t,e,r,d),Sn(t,e,r),qe(t,e,c)}else e.doubt===w.Restored&&qe(t,e,await et(t,e,e.complete,
s));e.complete>0&&!R(e.intervals,e.complete)&&(e.digest=""),e.doubt===w.Restored&&(fe(t,e),await Ro(t,e,e.complete),Ct(e),
Ks(e,r,s),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,Co(t,e)),e.announced===n&&(fe(t,e),e.announced=e.
complete),e.announced=Math.max(e.announced,o),await q(t,e,s)}function Co(t,e){e.counted=e.complete,e.uncounted=!0,e.stale=
e.id!==t.inbox,e.subscribed=e.unackable=!1}async function Qa(t,e,i){e.complete===0&&e.role&&t.emit({kind:"deleted",timeline:e.
id,from:0}),await Ln(t,e,i),e.role&&await qt(t,e)}async function Ln(t,e,i){e.complete>0&&t.emit({kind:"deleted",timeline:e.
id,from:e.complete}),e.left&&await Ut(t,e,e.complete+1);let n=e.announced;for(let o of["rewound","hiding","hiddenAt","jo\
inedMillis","attributes"])e[o]=void 0;e.clearedTo=void 0;let s=e.doubt===w.Restored&&!e.left?await et(t,e,0,1):[];await Io(
t,e,0,0),Sn(t,e,0),qe(t,e,s.filter(o=>o.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==i&&(e.announced=
n)}async function Ro(t,e,i){if(e.id!==t.inbox)for(let n of await t.read(e,v(1))){if(n.source||u(n.revision)<=i)continue;
let s=v(u(n),u(n));t.drop(e,s),e.wanted=H(e.wanted,s)}}async function Io(t,e,i,n){t.drop(e,v(i+1)),await Ro(t,e,i),Ct(e),
(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.hiding=void 0),fe(t,e),e.complete=e.announced=
n,e.digest=n===0?await gt(e.id):(await t.get(e,n))?.digest??"";for(let s of["read","readAcked","delivered","consumed"])e[s]=
Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=we(e.wanted,v(n+1)),Co(t,e)}var Ya=200,Xa=256;function Za(t){let e=new Map;for(let i of[...t.pending].sort((n,s)=>s.priority-n.priority||z(n.id,s.id))){
let n=!1,s=(c,p)=>{!p||i.refused||i.left||(n=!0,e.has(c)||e.set(c,[]),e.get(c).push(i))},o=i.doubt===w.NoDoubt;s("verify",
!o);let r=Oo(t,i);s("subscribe",o&&i.priority>O.Background&&!i.subscribed&&!i.unfollowable&&!r),s("unsubscribe",i.priority===
O.Background&&i.subscribed);let a=o&&(r||i.stale&&!Pt(i)||!!i.joinedMillis);n||=a,s("count",a&&(!i.joinedMillis||t.hasWholeInbox())),
s("pull",!I(i)&&(i.announced>i.complete||Un(i).length>0));let d=i.id!==Ue||!!t.config.withoutPushes;s("ack stored",d&&!I(
i)&&!i.unackable&&i.complete>i.delivered),s("ack read",o&&Pt(i)),s("hide",o&&!i.unackable&&!!i.hiding&&!i.cleared),n||=!!i.
unsent,s("update",o&&!!i.unsent&&oo(t,i)),s("ask hidden",!t.listing.dialogs&&!I(i)&&!i.stale&&qo(i,Le(t))),s("audience",
o&&fo(t,i)),n||t.pending.delete(i)}return e}async function Uo(t){let e=t.link;if(t.now<e.pausedUntil)return t.wakeAt(e.pausedUntil);
if(!e.greeted||Lo(t)){e.busy.has("count")||Nn(t);return}let i=Za(t),n=(s,o,r=s)=>i.has(r)&&!e.busy.has(s)&&o(t,i.get(r));
n("subscribe",ed),e.busy.has("unsubscribe")||td(t,i.get("unsubscribe")?.[0]),n("count",Pi),await n("verify",(s,o)=>Eo(s,
o.find(r=>r.id===s.inbox)??o[0])),n("pull",Mo),uo(t),n("audience",(s,[o])=>po(s,o)),n("ack read",(s,o)=>vi(s,"ack read",
o)),n("ack read",(s,o)=>vi(s,"hide",o),"hide"),t.now>=(e.outboxPausedUntil??t.now)&&n("ack read",ro,"update"),n("count",
(s,o)=>jo(s,o.slice(0,jt)),"ask hidden"),n("ack stored",(s,o)=>id(s)&&vi(s,"ack stored",o)),e.live&&!e.busy.has("count")&&
Vs(t)&&No(t)}function ed(t,e){let i=e.slice(0,Xa),n=i.map(s=>{s.subscribed=!0;let o=s.fromNow?0:s.complete;return{timeline:s.
id,after_seq_id:String(o),newest:s.fromNow,digest:o?s.digest:""}});M(t,"subscribe",{subscribe:{timelines:n}},s=>{if(!s.done){
_(t,s.problem);for(let o of i)o.subscribed=!1,t.change(o.id)}})}function rt(t,e){e.subscribed&&t.link&&t.gateway.unfollowed.
push(e.id),e.subscribed=!1}function td(t,e){let i=t.gateway;i.unfollowed=i.unfollowed.filter(n=>!t.timelines.get(n)?.subscribed),
i.unfollowed.length===0&&e&&rt(t,e),i.unfollowed.length>0&&M(t,"unsubscribe",{unsubscribe:i.unfollowed.shift()},()=>{})}
function id(t){let e=t.link;return e.ackAt??=t.now+Ya,t.now<e.ackAt?(t.wakeAt(e.ackAt),!1):(e.ackAt=void 0,!0)}var nd=100;function Oi(t,e){return e.type==="tidemark.participation"&&e.timeline===t.inbox&&!e.source&&!e.sender}async function Fo(t,e){
let{timeline:i="",event:n}=e.attributes??{};if(!Js(i)||t.isFeed(i))return;ue(t);let s=t.change(i);if(n==="joined"||n==="\
changed")n==="joined"&&Tt(t,i,!1),await sd(t,n,e,s);else if(n==="removed"){if(s?.left||t.emit({kind:"left",timeline:i}),
!s)return;await qt(t,s),s.leftAt=u(e),bo(s,e.attributes)}else if(n==="deleted"){if((!s||s.complete===0&&!s.left)&&t.emit(
{kind:"deleted",timeline:i,from:0}),!s)return;await Ln(t,s,s.announced),await qt(t,s)}}async function sd(t,e,i,n){let{timeline:s="",
role:o,first_seq_id:r=""}=i.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(r)?l(r):0);n||(n=await t.create(s,a-1),n.floor=
a,n.joinedMillis=D(i.server_time)),Ne(t,n),n.role=o,n.listed=!0,n.returned=!1,t.emit({kind:e,timeline:s,role:n.role,to:a}),
await q(t,n,a)}async function Lt(t,e,i){e.joinedMillis&&(e.joinedMillis=void 0,await qn(t,e,i))}function Bo(t,e){let i=l(
e.last_seq_id);return D(e.last_server_time)<t.joinedMillis?i:Math.max(0,i-nd)}function Ho(t,e){rt(t,e),e.turn++,Object.assign(
e,xt),e.overtaken=!0}function Ne(t,e){Ho(t,e),e.left&&e.doubt===w.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),
e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.stale=!0,e.unseen=!0}async function qt(t,e){e.doubt===w.Suspected&&
(e.doubt=w.NoDoubt),e.joinedMillis=void 0,await me(t,e),Ho(t,e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=
void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,e.unsent=void 0,e.audience=void 0,(t.account.missed||e.doubt===
w.Restored)&&ie(e,e.complete+1)}function $o(t,e){fe(t,e),e.announced=e.complete,e.wanted=[],e.unread=0,e.stale=!1;for(let i of t.
outbox)i.timeline===e.id&&i.state==="sent"&&G(t,i)}function Fn(t){let e=String(t??"").replace("PARTICIPANT_ROLE_","").toLowerCase();
return e&&e!=="unspecified"?e:void 0}async function To(t,e,i){let n=Fn(i.preview?.role);if(n===e.role)return;if(!n)return void await Rt(
t,e);Object.assign(e,Je);let s=e.role?"changed":"joined";e.role=n,(t.account.missed||e.returned)&&t.emit({kind:s,timeline:e.
id,role:n,to:l(i.first_seq_id)}),e.returned=!1}async function Rt(t,e){if(!e.unaccounted)return!1;t.emit({kind:"left",timeline:e.
id});let{rewound:i,cleared:n,hiding:s,unsent:o}=e;return await qt(t,e),Object.assign(e,{rewound:i,cleared:n,hiding:s,unsent:o}),
!0}function at(t,e){e&&U(t),!!t.account.missed!==e&&(t.account.missed=e,t.storeAccount())}function Go(t,e,i){if(e.subscribed=
!1,!e.left){if(e.role&&!e.resubscribed&&i.title==="PERMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=Ye(t,e,i),
t.link.live||=e.unfollowable&&e.id===t.inbox}}function Ko(t,e){for(let i of t.outbox)i.timeline===e.id&&(i.state==="send\
ing"&&(i.state="unknown"),G(t,i));t.drop(e,v(1)),fe(t,e),rt(t,e),e.turn++,dt(t,e.id,!!e.dialog?.exists),t.deleteKey(ni(e.
id)),t.deleteKey(wt(e.id)),t.timelines.delete(e.id),t.pending.delete(e)}function Wo(t,e,i){return St(i)&&!i.revision?.redacted&&!i.source?.gone&&u(i)>e.read&&de(i.sender)!==t.config.user}function Vo(t,e,i){
let n=u(i);if(!(n<=e.counted||t.isFeed(e.id))){if(n!==e.counted+1||i.revises?.redacted){e.uncounted=!0;return}Wo(t,e,i)&&
e.unread++,e.counted=n}}async function Bn(t,e,i){let n=v(Math.max(e.read+1,e.floor),i);if(ii(e.intervals,n))return(await t.
read(e,n)).filter(s=>Wo(t,e,s)).length}async function zo(t,e){if(!e.uncounted||t.isFeed(e.id))return;let i=Math.max(e.complete,
e.counted),n=await Bn(t,e,i);n===void 0?e.stale=!0:(e.unread=n,e.counted=i),e.uncounted=!1}var od=1024;async function Jo(t,e){let i=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=Hn(t,n.timeline);s&&await Ti(t,s,{message:n})}else if(i){let n=Hn(t,i.timeline);n&&await(e.head?rd:e.caught_up?
ad:q)(t,n,u(i))}else if(e.ended){let n=Hn(t,e.ended.metadata?.timeline);n&&Go(t,n,e.ended)}else if(e.receipt)await On(t,
e);else if(e.receipts)for(let n of e.receipts.receipts??[])await On(t,{receipt:n});else e.dialogs_changed?Zo(t,e.dialogs_changed):
(e.signal||e.presence)&&t.emit({kind:"news",frame:e})}function Hn(t,e){let i=t.change(e);return!i&&e!==Ue&&t.stats.strangers++,
i}function rd(t,e,i){e.announced=Math.max(e.announced,i),e.id===t.inbox&&wi(t)}async function ad(t,e,i){e.resubscribed=!1,
e.fromNow&&(e.fromNow=!1,e.complete=e.delivered=e.consumed=i,i>0&&(e.digest=""),await me(t,e)),e.announced=Math.max(e.announced,
i),e.id===t.inbox&&(t.link.live=!0)}async function Ti(t,e,i){let n=u(i.message);if(n<=e.complete)return;if(e.announced=Math.
max(e.announced,n),n===e.complete+1&&!I(e))return await Qo(t,e,i),me(t,e);e.lastPush=t.now;let s=e.parked.get(n);(s?s.derived:
t.parked<od)&&(e.parked.set(n,i),s||t.parked++)}async function me(t,e){for(let i;!I(e)&&(i=e.parked.get(e.complete+1));)
e.parked.delete(e.complete+1),t.parked--,await Qo(t,e,i);fe(t,e,e.complete)}function fe(t,e,i=1/0){for(let n of e.parked.
keys())n<=i&&e.parked.delete(n)&&t.parked--}async function Qo(t,e,{message:i,derived:n}){if(!(e.digest&&await ti(e.digest,
i))){if(n)return;if(e.digest)return Yo(t,e,u(i))}if(e.complete=u(i),e.digest=i.digest??"",t.put(e,i),Vo(t,e,i),await ao(
t,e,i),t.refersToConversation(i))return dd(t,i);if(gn(i))return Xo(t,e,i);if(Oi(t,i))return Fo(t,i);i.revises?.redacted&&
await yo(t,e,i),await $s(t,e,i),$n(t,[i]);let s=t.timelines.get(i.source?.timeline??"");s?.listed&&!s.subscribed&&ue(t),
i.silent||(e.activityMillis=Math.max(e.activityMillis,D(i.server_time))),t.emit({kind:"arrived",timeline:e.id,new:i})}function Yo(t,e,i){
t.stats.differences++,t.emit({kind:"damaged",timeline:e.id,to:i}),$(e)}async function dd(t,{source:e={},...i}){let n=t.change(
e.timeline),s=!!i.revises?.redacted,o=Math.max(1,u(e))-1;if(e.gone){if(!n||u(e)<n.floor)return;ie(n,u(e)),n.left||$(n);return}
if(!n&&s)return;n??=await t.create(e.timeline,o),n.left&&!s&&Ne(t,n),n.refused=!1,await Lt(t,n,o);let r={...i,timeline:n.
id,seq_id:e.seq_id,digest:e.digest};if(await Ti(t,n,{message:r,derived:!0}),!s)return;let a=n.doubt===w.Restored;if(a&&!n.
left)return ie(n,n.complete+1);n.complete>=u(r)&&!a||(await t.shown(n,u(i.revises)))?.revision?.redacted||await Xo(t,n,r)}
var cd=(t,e)=>t&&e?We(t)===We(e):!t&&!e;async function Xo(t,e,i){let n=i.revises,s=await t.shown(e,u(n)),o=R(e.intervals,
u(n));!o&&t.link.busy.has("pull")&&(e.revised??=new Set).add(u(n));let r=n.redacted||!(n.superseded||n.gone||n.compacted);
if(!s||!r||l(s.revision?.revision)>l(n.revision))return;let a=l(s.revision?.revision)===l(n.revision);if(a&&cd(s.revision?.
time,i.server_time))return;let d=xe(s,i);if(d.revision={revision:n.revision,time:i.server_time,seq_id:i.seq_id,redacted:!!n.
redacted,original_content_hash:await ye(s)},!o)return void(e.newest=d);t.put(e,d),a||t.emit({kind:"revised",timeline:e.id,
old:s,new:d})}async function q(t,e,i){if(i<=e.floor)return;await Ut(t,e,i),t.emit({kind:"trimmed",timeline:e.id,from:e.floor,
to:i});let n=v(1,i-1);t.drop(e,n),e.floor=i,e.wanted=we(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&(e.id===
t.inbox&&!e.fromNow&&at(t,!0),e.complete=n.last,e.announced=Math.max(e.announced,n.last),e.digest="",st(t,e),await me(t,
e))}async function Po(t,e,i,n){let s=[];for(let[o,r]of i.entries()){let a=u(r);if(o>0&&(n=u(i[o-1])===a-1?i[o-1].digest:
""),!(I(e)||!R(e.wanted,a)||R(e.intervals,a)||e.revised?.has(a))){if(!await ld(t,e,r,n)){Yo(t,e,a);break}t.put(e,r),a===
e.complete&&(e.digest=r.digest??""),s=H(s,v(a,a))}}for(let o of s)t.emit({kind:"loaded",timeline:e.id,from:o.first,to:o.
last})}async function ld(t,e,i,n){let s=await t.get(e,u(i)-1),o=await t.get(e,u(i)+1);return s&&(n=s.digest),(!n||await ti(
n,i))&&(!o||ti(i.digest??"",o))}function Pe(t,{cluster_id:e="",epoch:i=0}={}){let n=`${e}/${i}`;if(n!==t.account.history){
if(t.account.history){t.emit({kind:"history_changed"});for(let s of t.timelines.keys()){let o=t.change(s);o.doubt=w.Restored,
o.dialog&&={...o.dialog,hiddenBefore:0},fe(t,o)}ho(t),co(t),t.account.restored=!!t.account.quit?.length||void 0,(t.account.
restored||t.listing.dialogs)&&U(t)}t.account.history=n,t.storeAccount()}}var er=6e4,ki=t=>t?.title==="UPGRADE_INCOMPLETE"||t?.status===501;function xi(t){U(t),t.link.pageToken="",t.listing={dialogs:!1,
retryAt:t.now+er}}function tr(t){let{retryAt:e}=t.listing;if(!t.link.listed||t.link.pageToken)return ud(t);if(e){if(t.now<
e)return t.wakeAt(e);t.listing.retryAt=t.now+er,M(t,"count",{sync_dialogs:{user:t.config.user,max_bytes:1}},i=>{i.sync_dialogs&&
(U(t),t.listing={dialogs:!0})})}}function wi(t){t.link.listed&&=t.listing.dialogs}function ud(t){let e=t.link;e.pageToken||
Ai(t);let i=Le(t)&&ot,n={reader:t.config.user,page_size:jt,page_token:e.pageToken,...i};e.pageToken="",M(t,"count",{list_cursors:n},
async({list_cursors:s,problem:o})=>{if(!s)return e.listed=!1,Kn(t,n,o);Pe(t,s.history),Gn(t,s);for(let r of s.cursors??[])
await Di(t,r);e.pageToken=s.next_page_token??"",e.pageToken||await md(t)})}async function md(t){for(let i of t.link.unlisted.
keys()){let n=t.change(i);n&&Nt(t,n,!0)}let e=t.timelines.get(t.settings);e?.priority&&$n(t,await t.read(e,v(1))),await _i(
t)}function $n(t,e){if(!t.listing.dialogs)for(let[i,n]of new Map(e.map(s=>[Dt(t,s),s])))i&&_t(n).muted!==!!i.dialog?.muted&&
(t.change(i.id).dialog=Me(i.dialog,_t(n)))}function qo(t,e){if(!e&&t.announced>=t.floor)return!1;let i=!t.newest&&t.unread===
0&&(t.floor>1||t.complete===0);return t.listed&&!t.hiddenAsked&&(t.hiddenAt??0)<t.floor&&i}function jo(t,e){let i={reader:bi(
t),timelines:e.map(n=>n.id)};M(t,"count",{list_cursors:i},({list_cursors:n,problem:s})=>{if(!n&&E(s))return _(t,s);for(let o of e)
o.hiddenAsked=!0;for(let o of n?.cursors??[])Pn(t,o)})}function Gn(t,e){t.gateway.modern||l(e.cursors?.[0]?.first_seq_id)===
0||(t.gateway.modern=!0,t.link.listed=!1)}var jt=400;async function ir(t,e,i,n=0){let s=l(i.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&$(e),t.account.missed&&In(e)&&
!t.isFeed(e.id)&&ie(e,s),e.joinedMillis&&t.hasWholeInbox()&&await Lt(t,e,Bo(e,i)),!I(e))){if(t.isFeed(e.id)){await q(t,e,
l(i.first_seq_id)),(It(t,e,s)||t.listing.dialogs&&t.link.live)&&(e.announced=Math.max(e.announced,s));return}e.announced=
Math.max(e.announced,s),(e.activityMillis===0||It(t,e,s))&&(e.activityMillis=D(i.last_server_time)),await So(t,e,i),e.left||
await fd(t,e,i)}}async function fd(t,e,i){let n=l(i.last_seq_id),s=l(i.read_seq_id),o=Math.max(l(i.first_seq_id),l(i.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&!e.cleared&&o>0&&(e.floor=Math.
min(e.floor,o));let r=s<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||r&&!e.unackable,e.stale||=
e.unseen&&t.listing.dialogs&&Le(t),await An(t,e,s,o),e.stale)return;let a=await Bn(t,e,n);a!==void 0&&a!==l(i.unread)&&!e.
unackable&&$(e),e.unread=l(i.unread),e.counted=n,e.uncounted=!1}function nr(t){for(let e of t)e.overtaken=!1;return new Map(
t.map(e=>[e.id,e.announced]))}function Ai(t){let e=t.link;e.listed=!0,e.pageToken="",e.unlisted=nr([...t.timelines.values()])}
async function Di(t,e){let i=e.timeline??"",n=t.link.unlisted.get(i);t.link.unlisted.delete(i);let s=t.change(i);if(!(!s&&
n!==void 0)){if(s??=await t.create(i,l(e.last_seq_id)),s.left){if(s.overtaken)return;s.returned||=!s.leftAt,Ne(t,s),s.overtaken=
!1}s.listed=!0,await ir(t,s,e,n)}}function Nt(t,e,i){if((_o(e)||t.account.missed&&(e.left||e.role||t.isConversation(e.id)))&&
ie(e,e.complete+1),e.left||t.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken){t.listing.dialogs&&U(t);
return}e.listed=!1;let n=t.account.missed||e.doubt===w.Restored;(e.role&&(i||n)||n&&t.isConversation(e.id)&&e.announced>
0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async function _i(t){t.link.listed&&(await Ws(t),at(t,!1))}function Kn(t,e,i){
if(!e.with_previews||i?.title!=="INVALID_ARGUMENT")return _(t,i);t.gateway.previews=Math.floor(((e.timelines?.length??0)+
2)/4)}function Pi(t,e){let i=t.link,n=e.slice(0,jt),s=i.greeted&&Le(t),o=s&&n[0].unseen;s&&(n=n.filter(c=>c.unseen===o)),
o&&(n=n.slice(0,t.gateway.previews));let r=nr(n),a=ke(n),d={reader:t.config.user,timelines:[...r.keys()],...o&&ot};M(t,"\
count",{list_cursors:d},async({list_cursors:c,problem:p})=>{if(!c)return Kn(t,d,p);Pe(t,c.history),Gn(t,c),i.greeted=!0;
for(let h of c.cursors??[])a(h.timeline)&&await ir(t,t.change(h.timeline),h,r.get(h.timeline));for(let{timeline:h}of c.failed??
[])a(h)&&await pd(t,t.change(h),r.get(h))})}async function pd(t,e,i){e.probed=!0,await Lt(t,e,0),i>0||e.unaccounted?$(e):
e.stale=!1}var hd=200,gd=32768,sr=64,bd=24*36e5;function or(t,e){let i=!!t.account.forgotten?.length;for(let s of t.timelines.values())
i||=s.listed&&!s.dialog?.exists,s.unseen||=s.stale&&e;(i||!e)&&U(t);let n=!!t.account.token&&Math.abs(t.now-(t.account.inboxMillis??
0))<bd;t.listing={dialogs:e,resumes:n,inboxFrom:t.timelines.get(t.inbox).complete}}function U(t){Wn(t),t.link&&(t.link.listed=
!1)}function ue(t){t.listing.changed=!0}function Wn(t,e){t.account.token!==e&&(t.account.token=e,t.storeAccount())}function dt(t,e,i){
let n=t.account.forgotten??[];i!==n.includes(e)&&(i?n.length<kn?t.account.forgotten=[...n,e]:U(t):t.account.forgotten=n.
filter(s=>s!==e),t.storeAccount())}function Nn(t){if(t.listing.resumes&&t.account.token)return ar(t,gd);t.link.greeted=t.
listing.resumes=!1,t.listing.inboxAsked=!0,Pi(t,[t.timelines.get(t.inbox)])}var rr=(t,e)=>e>Math.min(sr,t.config.maxBehind||
sr);function Lo(t){let{dialogs:e,inboxFrom:i=0}=t.listing,n=t.timelines.get(t.inbox);return e&&!t.link.live&&!n.probed&&
Mi(t,n)&&rr(t,n.complete-i)}function No(t){let{dialogs:e,changed:i,inboxAsked:n,syncAt:s=0}=t.listing,o=t.link.listed&&!t.
link.pageToken;if(!e)return tr(t);o&&!i||!t.hasWholeInbox()||(!t.account.token&&!n?Nn(t):o&&t.now<s?t.wakeAt(s):ar(t,ot.
max_bytes))}function ar(t,e){let i=t.link,n=!i.listed||!i.pageToken;n&&(Ai(t),t.listing.changed=!1,t.listing.syncAt=t.now+
hd);let s={user:t.config.user,sync_token:i.pageToken||t.account.token,with_previews:!0,max_bytes:e};M(t,"count",{sync_dialogs:s},
({sync_dialogs:o,problem:r})=>{if(t.listing.dialogs)return o?vd(t,o,n):ki(r)||!E(r)?xi(t):(i.listed&&=!n,_(t,r))})}async function vd(t,e,i){
let n=t.link;if(t.gateway.modern=!0,t.listing.resumes=!1,Pe(t,e.history),e.from_start&&t.account.token&&(Wn(t),mi(t)),!!n.
listed){if(e.from_start&&!i)return U(t);if(!t.listing.inboxAsked&&yd(t,e)){n.greeted=n.listed=!1;return}n.greeted=!0,await wd(
t,e)}}function yd(t,e){let i=0;for(let s of e.dialogs??[]){let o=t.timelines.get(s.timeline??"");if(!o||o.left||o.role!==
Fn(s.role))return!0;i+=Math.max(0,l(s.last_seq_id)-o.complete)}let n=s=>t.timelines.has(s)&&!t.timelines.get(s).left;return e.
from_start||e.has_more||e.removed?.some(n)||!t.link.live&&rr(t,i)}async function wd(t,e){e.from_start&&(t.account.forgotten=
void 0,t.storeAccount());for(let i of e.removed??[]){dt(t,i,!1);let n=t.change(i);n&&(n.dialog=void 0,Nt(t,n,!0))}for(let i of e.
dialogs??[])await kd(t,i);e.has_more?t.link.pageToken=e.sync_token??"":t.link.listed&&await xd(t,e.sync_token)}async function kd(t,e){
await Di(t,{...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let i=t.change(e.timeline);dt(t,e.timeline??
"",!i),i&&(i.dialog=W({exists:!0,muted:e.muted,mutedUntilMillis:D(e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,
attributes:e.attributes,hiddenBefore:l(e.hidden_before_seq_id),timed:!!e.muted_until||void 0}),!i.hiding&&i.doubt!==w.Restored&&
(i.hiddenAt=i.dialog.hiddenBefore||void 0),l(e.last_seq_id)>=i.complete&&(i.activityMillis=D(e.active_at)),I(i)&&(i.stale=
i.unseen=!0))}async function xd(t,e){let i=t.link,{synced:n,inboxAsked:s}=t.listing;for(let o of[...i.unlisted.keys()].sort(
z)){let r=t.timelines.get(o);if(r&&(t.isSynced(r)&&r.left&&!r.overtaken?Ne(t,t.change(o)):t.isSynced(r)||o===t.settings&&
r.priority>O.Background&&!r.stale&&!s?r.probed=!0:(!t.account.token||!n)&&(t.change(o).dialog=void 0,Nt(t,r,!n)),!i.listed))
return}s&&(t.account.inboxMillis=t.now,t.storeAccount()),i.pageToken="",t.listing.synced=!0,t.listing.inboxAsked=!1,await _i(
t),Wn(t,e)}function Zo(t,{access:e}){ue(t),t.listing.retryAt&&=t.now,e&&(t.link.grants++,mi(t))}var Ei="tidemark.salt",dr=16,Sd=/^[A-Za-z0-9_-]{22}$/,Td=4096,cr=t=>re(t).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function lr(t,e){if(e.kind==="recall"||e.attributes?.[Ei]!==void 0)return e;t.account.saltKey||(t.account.
saltKey=cr(ei(dr)),t.storeAccount());let i=await Ke(V(`${t.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[Ei]:cr(i.subarray(0,dr))};return V(Object.entries(n).flat().join("")).length>Td?e:{...e,attributes:n}}
function Q(t){if(!Sd.test(t.attributes?.[Ei]??""))return t;let e={...t.attributes};return delete e[Ei],{...t,attributes:e}}
function ur(t){return t.kind==="arrived"?{...t,new:Q(t.new)}:t.kind==="revised"?{...t,old:Q(t.old),new:Q(t.new)}:"operat\
ion"in t?{...t,operation:Q(t.operation)}:t}var Vn=(t,e)=>Object.prototype.toString.call(e)===`[object ${t}]`,Ri=t=>typeof t=="string",zn=t=>typeof t=="function",ne=[
"a string",Ri],ct=["true or false",t=>typeof t=="boolean"],Oe=["a number, and not negative",t=>typeof t=="number"&&t>=0],
Ci=["a function",zn],mr={type:ne,payload:["a string or a Uint8Array",t=>Ri(t)||Vn("Uint8Array",t)],attributes:["a plain \
object of strings",t=>Vn("Object",t)&&Object.values(t).every(Ri)],silent:ct},fr={...mr,kind:ne,timeline:ne,id:ne,target:Oe,
clientTime:ne,expectedRevision:Oe},Md={muted:ct,mutedUntilMillis:Oe,pinned:ct,markedUnread:ct,attributes:mr.attributes},
Pd={first:Oe,last:Oe},pr={user:ne,device:ne,conversations:ne,maxAttempts:Oe,maxAgeMillis:Oe,maxBehind:Oe,migrations:["an\
 array of functions",t=>Array.isArray(t)&&t.every(zn)],overwritingEdits:ct,withoutPushes:ct,dial:Ci,token:Ci,appVersion:ne,
onEvent:Ci};function lt(t,e,i,n=[]){T(Vn("Object",e),t,"must be an object");let s=e,o=Object.keys(i);for(let r of Object.
keys(s))T(o.includes(r),r,`is no field of ${t}, which has ${o.join(", ")}`);for(let[r,[a,d]]of Object.entries(i)){let c=s[r]===
void 0||s[r]===null;T(c?!n.includes(r):d(s[r]),r,"must be "+a)}}var Jn=t=>lt("the content",t,fr);function hr(t){lt("the \
submission",t,fr,["kind","timeline"])}function Ft(t,e){lt("the update",t,Md,e)}var Qn=t=>lt("the interval",t,Pd,["first",
"last"]);function gr(t){lt("the options",t,{...pr,store:["a Store",i=>["scan","commit"].every(n=>zn(Object(i)[n]))]},["u\
ser","device","dial","store"])}function br(t){lt("the options",t,{...pr,name:ne,store:Ci},["user","device","dial"])}function Yn(t,e){
T(Array.isArray(e)&&e.every(Ri),t,"must be an array of strings")}var Xn=(t,e)=>!e.revises&&!Oi(t,e);async function vr(t,e,i,n){i=Math.min(i||e.complete,e.complete);let[s,o]=await Od(t,e,
i,Math.max(0,n)),r=i+1-s.length,a=o>0&&r>e.floor&&!e.left,d=s.length-(n-o),c=a?Math.max(e.floor,r-Math.max(o,d)):r,p={timeline:e.
saved,messages:s.filter(y=>Xn(t,y)),pending:t.outbox.filter(y=>y.timeline===e.id).map(y=>({...y})),loading:a,older:c>e.floor&&
(!e.left||!!R(e.intervals,c-1))},h=v(c,r-1);return ii(e.intervals.reduce(H,e.wanted),h)?[p]:[p,h]}async function Od(t,e,i,n){
let s=R(e.intervals,i)?.first??1/0,o=[],r=0;for(;r<n&&i>=s;){let a=Math.min(Math.max(n-r,o.length-r),i+1-s),d=await t.read(
e,v(i+1-a,i)),c=d.length;for(;c>0&&r<n;)St(d[--c])&&r++;o=d.slice(c).concat(o),i-=a}return[o,n-r]}var wr=ce(""),kr=Object.keys(wr),yr=[...kr,...Rs],Ii=class t{failed;#e;constructor(e){this.#e=e}static async open(e,i){Qs(
i);let n=await Cs(e,`${i.user}#${i.device}`,i.migrations??[]),s=new di(i,e,n),o=new Map((await Ie(e,"p","q")).map(r=>[r.
timeline,r]));for(let r of await Ie(e,"t","u")){if(kr.some(a=>typeof r[a]!=typeof wr[a]))throw ze("a timeline lacks a fi\
eld");o.has(r.id)&&(r.newest=o.get(r.id)),s.timelines.set(r.id,ci(r,r))}s.outbox=await Ie(e,"o","p");for(let r of s.outbox){
if(!s.timelines.has(r.timeline))throw ze("an operation lacks its timeline");r.state==="sending"&&Object.assign(r,{state:"\
unknown",maybe:!0})}return new t(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return Xn(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),i=>i.saved).sort((i,n)=>+!i.pinned-+!n.pinned||n.activityMillis-i.activityMillis||z(i.id,
n.id))}outbox(){return this.#e.outbox.map(e=>({...e}))}messages(e,i=v(1)){let n=this.#e.timelines.get(e);return this.#s(
async()=>n?this.#e.read(n,i):[])}async window(e,i,n){let s=this.#e.timelines.get(e)??ci(ce(e),ce(e));return this.#s(()=>vr(
this.#e,s,i,n))}tick(e){return this.#i(e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,i){return this.#i(e,
async n=>{Cn(n),n.link=new li,n.gateway={modern:!1,previews:ko,unfollowed:[]},await Zn(n,n.inbox,!0),n.config.withoutPushes||
(await Zn(n,n.deviceInbox,!1),await Zn(n,Ue,!0));for(let s of n.timelines.values())Object.assign(s,xt),s.revised=void 0,
n.pending.add(s);or(n,!!i.knows_dialogs)})}disconnected(e){return this.#i(e,Cn)}receive(e,...i){return this.#i(e,async n=>{
if(n.link)for(let s of i){let o=l(s.id),r=n.link.waiting.get(o);n.link.waiting.delete(o),await(o===0?Jo(n,s):r?.(s))}})}async follow(e,i,n){
Dn(i);let s=Object.values(O).includes(n)&&i!==this.inbox;return T(s,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#i(e,async o=>{let r=o.change(i)??await o.create(i,0);n===O.OnScreen&&r.priority!==n&&!o.isSynced(r)&&(r.stale=
!0,r.unseen=!0),r.probed&&=r.priority>O.Background||o.isSynced(r),r.priority=n,r.refused=r.unfollowable=!1})}async load(e,i,{
first:n,last:s}){return J("first",n),J("last",s),this.#t(e,i,o=>{o.wanted=H(o.wanted,v(Math.max(n,o.floor),Math.min(s,o.
complete)))})}async markRead(e,i,n){return J("seq",n),this.#t(e,i,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,
s.complete),s.uncounted=!0,yi(s))})}async markUnread(e,i,n){return J("seq",n),T(n>0,"seq","must be the SeqId of the firs\
t message that is unread again"),this.#t(e,i,s=>zs(s,n))}async updateDialog(e,i,n){Ft(n);let s=Xs(this.#e,i,n);return this.#t(
e,i,o=>{o.unsent=s})}clear(e,i){return this.#n(e,i,n=>Mn(this.#e,n,!1))}hide(e,i){return this.#n(e,i,n=>Mn(this.#e,n,!0))}forget(e,i){
return this.#n(e,i,n=>Ko(this.#e,n))}markConsumed(e,i,n,s){return this.#t(e,i,o=>{o.consumed===n&&(o.consumed=Math.min(s,
o.complete))})}async submit(e,i,{salted:n=!1}={}){if(Ys(i),Te(this.#e,i.timeline,i.id))throw new S("MESSAGE_ID_CONFLICT",
`the outbox has ${JSON.stringify(i.id)} already`);return this.#i(e,async s=>{s.timelines.has(i.timeline)||await s.create(
i.timeline,0),Zs(s,i);let o=i.kind==="edit"?await Ns(s,i):i;Mt(s,n&&i.kind!=="leave"?await lr(s,o):o)})}retry(e,i,n){return this.#i(
e,async s=>{let o=Te(s,i,n);!o?.reason||o.reason===Ze||(o.reason===hi&&(o.expectedRevision=await bn(s,o)),delete o.detail,
delete o.restored,Se(s,Object.assign(o,{reason:"",attempts:0,sinceMillis:e})))})}discard(e,i,n){return this.#i(e,s=>{let o=Te(
s,i,n);o&&o.state!=="sending"&&G(s,o)})}#t(e,i,n){return this.#i(e,s=>{let o=s.change(i);return o&&n(o)})}async#n(e,i,n){
return T(!this.isFeed(i),"timeline","must not be one that the device always follows"),this.#t(e,i,n)}async#s(e){if(this.
failed)throw this.failed;try{return await e()}catch(i){throw this.failed=F(i,"STORE")}}#i(e,i){let n=this.#e;return this.#s(
async()=>{n.now=e,n.out={frames:[],events:[],changed:[]},n.batch={deletes:[],puts:new Map},await i(n),io(n);for(let s of[
...n.touched].sort((o,r)=>z(o.id,r.id)))await Ad(n,s);lo(n),n.mutesDue<1/0&&n.wakeAt(Math.max(n.mutesDue,e)),n.link&&await Uo(
n);for(let[s,o]of n.written)for(let[r,a]of o)n.batch.puts.set(Re(s,r),JSON.stringify(a));return n.touched.clear(),n.written.
clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(n.batch),n.out})}};async function Zn(t,e,i){t.timelines.
has(e)||((await t.create(e,0)).fromNow=i),t.timelines.get(e).priority===O.Background&&(t.change(e).priority=O.Followed)}
async function Ad(t,e){if(t.out.changed.push(e.id),!t.timelines.has(e.id))return;!e.left&&It(t,e,e.announced)&&await Ao(
t,e),await vo(t,e),xo(t,e),await zo(t,e),e.left&&$o(t,e),e.stale&&=!t.isFeed(e.id),!e.saved&&t.account.forgotten?.includes(
e.id)&&(dt(t,e.id,!1),U(t)),no(t,e);let i=e.saved?.unread??0;if(e.unread!==i&&t.emit({kind:"unread",timeline:e.id,from:i,
to:e.unread}),e.announced<=e.complete?e.holeSince=te:e.holeSince===te&&(e.holeSince=e.lastPush=t.now),yr.some(n=>e[n]!==
e.saved?.[n])){let n=yr.filter(s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[s,e[s]])),t.batch.puts.set(ni(e.id),
JSON.stringify({...e.saved,newest:void 0}))}t.pending.add(e)}var Dd=t=>t.unread>0||t.markedUnread&&!t.hidden;function Fe(t){let e=t.filter(s=>s.listed&&Dd(s)&&ri(s.id)),i=e.filter(s=>!s.
muted),n=s=>s.reduce((o,r)=>o+r.unread,0);return{unread:n(e),badge:n(i),unreadDialogs:e.length,badgeDialogs:i.length}}var _d=256,Ed=256,ut=class t{constructor(e,i){this.options=e;this.#e=i,this.#t=new pi(e,{connected:n=>this.#b((s,o)=>(this.#d=
n,s.welcomed(o,n.welcome))),frame:n=>this.#y(n),disconnected:()=>{this.#c=void 0,this.#b((n,s)=>n.disconnected(s))},statusChanged:()=>this.#T(
n=>n.of==="status")}),this.#b((n,s)=>n.tick(s))}options;#e;#t;#n=new Set;#s=new Map;#i=new Set;#o=Promise.resolve();#r;#d;#c;#a;#l=0;#m=0;static async open(e){
await As();let i=await Ii.open(e.store,e).catch(n=>Promise.reject(F(n,"STORE")));return new t(e,i)}get clockOffset(){return this.#t.
status.clockOffset}#p={submit:e=>this.#u((i,n)=>i.submit(n,e,{salted:!0})),retry:(e,i)=>this.#u((n,s)=>n.retry(s,e,i)),discard:(e,i)=>this.#u(
(n,s)=>n.discard(s,e,i)),follow:(e,i)=>this.#u((n,s)=>n.follow(s,e,i)),load:(e,i)=>this.#u((n,s)=>n.load(s,e,i)),markRead:(e,i)=>this.#u(
(n,s)=>n.markRead(s,e,i)),markUnread:(e,i)=>this.#u((n,s)=>n.markUnread(s,e,i)),clear:e=>this.#u((i,n)=>i.clear(n,e)),hide:e=>this.#u(
(i,n)=>i.hide(n,e)),updateDialog:(e,i)=>this.#u((n,s)=>n.updateDialog(s,e,i)),forget:e=>this.#u((i,n)=>i.forget(n,e)),watch:async(e,i)=>this.#t.
watch({presence:e,receipts:i}),call:e=>this.#t.call(e).finally(()=>this.#v(e)),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.
stats(),messages:(e,i)=>this.#g(()=>this.#e.messages(e,i)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(Q)),logout:()=>this.
close().then(()=>oi(this.options.store))};run(e,...i){return this.#p[e](...i)}observe(e,i){let n={query:e,observer:i,due:!1};
return this.#n.add(n),this.#w(n),()=>{this.#n.delete(n)}}consume(e,i){this.#s.set(e,i),this.#g(async()=>this.#e.timelines().
forEach(n=>this.#x(n.id))).catch(Bt)}close(){return this.#g(async()=>this.#h(Ce())).catch(Bt)}#h(e){this.#r??=e,clearTimeout(
this.#a),this.#t.fail(e)}#f(){return this.#m=Math.max(this.#m,this.#l-Date.now()),this.#l=Date.now()+this.#m}#g(e){let i=this.#o.
then(()=>this.#r?Promise.reject(this.#r):e());return this.#o=i.catch(()=>this.#e.failed&&this.#h(this.#e.failed)),i}#u(e){
return this.#g(async()=>this.#S(await e(this.#e,this.#f())))}#b(e){this.#u(e).catch(Bt)}#v({update_dialogs:e,sync_dialogs:i,
ack:n}){!e&&!i&&n?.reader!==this.options.user||this.#b((s,o)=>s.receive(o,{dialogs_changed:{}}))}#y(e){if(this.#c&&this.#c.
length<_d)return void this.#c.push(e);let i=this.#c=[e];this.#b((n,s)=>(this.#c===i&&(this.#c=void 0),n.receive(s,...i)))}#S({
frames:e,events:i,changed:n,wake:s}){if(clearTimeout(this.#a),s!==void 0){let a=Math.min(Math.max(0,s-this.#f()),2147483647);
this.#a=setTimeout(()=>this.#b((d,c)=>d.tick(c)),a)}for(let a of e)this.#d.send(a);let o=new Set(i.flatMap(a=>"operation"in
a?[a.timeline]:[]));this.#T(a=>a.of==="window"?n.includes(a.timeline)||o.has(a.timeline):a.of==="outbox"?o.size>0:a.of===
"timelines"&&n.length>0);let{onEvent:r}=this.options;if(r)for(let a of i)queueMicrotask(()=>r(ur(a)));for(let a of n)this.#x(
a)}#T(e){for(let i of this.#n)e(i.query)&&this.#w(i)}#w(e){if(e.due)return;e.due=!0;let i=n=>queueMicrotask(()=>this.#n.
has(e)&&e.observer(n()));if(e.query.of==="status")return i(()=>(e.due=!1,this.#t.status));this.#g(async()=>{e.due=!1;let n=this.#n.
has(e)&&await this.#k(e.query);i(()=>n)}).catch(Bt)}async#k(e){let i=this.#e;if(e.of==="outbox")return i.outbox().map(Q);
if("totals"in e)return Fe(i.timelines());if(e.of!=="window")return i.timelines().filter(d=>!d.hidden&&!i.isFeed(d.id)).map(
xr);let[n,s]=await i.window(e.timeline,e.last,e.count);s&&this.#S(await i.load(this.#f(),e.timeline,s));let{timeline:o,messages:r,
pending:a}=n;return{...n,timeline:xr(o),messages:r.map(Q),pending:a.map(Q)}}#x(e){for(let[i,n]of this.#s){let s=this.#e.
timeline(e);!s||!e.startsWith(i)||s.consumed>=s.complete||this.#i.has(e)||(this.#i.add(e),this.#M(e,n).catch(Bt))}}async#M(e,i){
let[n,s,o]=await this.#g(async()=>{let r=this.#e.timeline(e)??ce(e),a=Math.min(Math.max(r.consumed,r.floor-1)+Ed,r.complete);
return[r.consumed,a,await this.#e.messages(e,v(r.consumed+1,a))]});for(let r of o)for(;!this.#r&&!await Cd(i,r);)await new Promise(
a=>setTimeout(a,Qe));await this.#u((r,a)=>(this.#i.delete(e),r.markConsumed(a,e,n,s)))}};function xr(t){let e=t.newest&&
Q(t.newest);return e===t.newest?t:{...t,newest:e}}function Bt(){}async function Cd(t,e){try{return await t(Q(e)),!0}catch{
return!1}}var Ui=class t{inbox;settings;#e;constructor(e,i){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=i}static async open(e){
return gr(e),new t(e.user,await ut.open(e))}async send(e,i){return Jn(i),this.submit({...i,kind:"append",timeline:e})}async edit(e,i,n){
return Jn(n),this.submit({...n,kind:"edit",timeline:e,target:i})}recall(e,i){return this.submit({kind:"recall",timeline:e,
target:i})}leave(e){return this.submit({kind:"leave",timeline:e})}set(e,i){return this.send(this.settings,{type:e,payload:i})}async submit(e){
hr(e);let i=e.id||Ge(),n=e.kind==="append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=re(e.payload??""),
o=e.silent?{[ai]:"",...e.attributes}:e.attributes;return await this.#e.run("submit",{...e,id:i,payload:s,attributes:o,clientTime:e.
clientTime||n}),i}retry(e,i){return this.#e.run("retry",e,i)}discard(e,i){return this.#e.run("discard",e,i)}follow(e,i){
return this.#e.run("follow",e,i)}async load(e,i){return Qn(i),this.#e.run("load",e,i)}markRead(e,i){return this.#e.run("\
markRead",e,i)}markUnread(e,i){return this.#e.run("markUnread",e,i)}async updateDialog(e,i){return Ft(i),this.#e.run("up\
dateDialog",e,{...i,attributes:{...i.attributes}})}mute(e,i){return this.#t(e,{muted:i})}muteUntil(e,i){return this.#t(e,
{muted:i!==0,mutedUntilMillis:i})}pin(e,i){return this.#t(e,{pinned:i})}setMarkedUnread(e,i){return this.#t(e,{markedUnread:i})}setDialogAttributes(e,i){
return this.#t(e,{attributes:i})}async#t(e,i){return Ft(i,Object.keys(i)),this.updateDialog(e,i)}clear(e){return this.#e.
run("clear",e)}hide(e){return this.#e.run("hide",e)}forget(e){return this.#e.run("forget",e)}async watch(e,i){return Yn(
"presence",e),Yn("receipts",i),this.#e.run("watch",e,i)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.
run("setOnline",e)}stats(){return this.#e.run("stats")}async messages(e,i){return i!==void 0&&Qn(i),this.#e.run("message\
s",e,i)}status(e){return this.#e.observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){
return this.#e.observe({of:"timelines"},e)}totals(e){let i=n=>e(Array.isArray(n)?Fe(n):n);return this.#e.observe({of:"ti\
melines",totals:!0},i)}window(e,i,n,s){return J("last",i),J("count",n),this.#e.observe({of:"window",timeline:e,last:i,count:n},
s)}consume(e,i){this.#e.consume(e,i)}close(){return this.#e.close()}logout(){return this.#e.run("logout")}};function qi(t){return new Promise(e=>t.aborted?e(0):t.addEventListener("abort",e))}var ji=class{constructor(e,i,n,s){this.
name=e;this.fenced=i;this.ended=n;this.hold=s;this.#i=e+`
fenced`,this.#o=e+`
term `;let o={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#r(
!0),o),globalThis.document?.addEventListener("resume",()=>this.#r(!1),o),globalThis.addEventListener?.("pagehide",r=>r.persisted&&
this.#r(!0),o),globalThis.addEventListener?.("pageshow",()=>this.#r(!1),o)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#n=!1;#s=Promise.
resolve();#i;#o;run(){let e=()=>this.#d().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#i,{mode:"\
shared"},e):e()}async takeOver(e){let{held:i=[]}=await navigator.locks.query(),n=i.find(o=>o.name===this.name)?.clientId;
!(this.fenced&&i.some(o=>o.name===this.#i&&o.clientId===n))||this.#t||!e()||(this.#n=!0,this.#e.abort())}#r(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#d(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,i=this.#n?{steal:!0}:
{signal:e.signal};this.#n=!1;try{this.#t?await qi(e.signal):await navigator.locks.request(this.name,i,()=>this.#c(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#c(e){if(e.signal.aborted)return;let i=Ge(),n=navigator.locks.
request(this.#o+i,async()=>{let{held:s=[]}=await navigator.locks.query(),r=s.filter(a=>a.name.startsWith(this.#o)).map(a=>a.
name.slice(this.#o.length)).filter(a=>a!==i);e.signal.aborted||await this.hold({id:i,rivals:r,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,n]),await Promise.race([qi(e.signal),n]),this.fenced&&this.#t||await n}};var Rd=5e3,Li=class{constructor(e,i){this.host=e;this.term=i}host;term;#e=new Map;#t=[];#n;#s=Promise.resolve();async run(){
let{id:e,over:i}=this.term,n;this.#o();try{n=await this.host.openStore();let r=d=>this.#i({is:"event",from:e,event:d}),a=this.#n=
await ut.open({...this.host.options,store:n,onEvent:r});a.observe({of:"status"},({phase:d,error:c})=>{d==="failed"&&c.reason!==
"CLOSED"&&this.#r(c)}),this.host.consumers.forEach((d,c)=>a.consume(c,d)),this.#o()}catch(r){this.#r(mt(r))}await qi(i),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#n?.close(),this.#n?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
o=setTimeout(()=>s.abort(),Rd);await Promise.allSettled(this.#t.map(r=>this.#l(r,s.signal,()=>{}))),clearTimeout(o)}consume(e,i){
this.#n?.consume(e,i)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#o(
e.from);case"resigned":return this.#o();case"request":return this.#d(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#i(e){this.term.over.aborted||
this.host.say(e)}#o(e){this.#i({is:this.#n?"holder":"opening",from:this.term.id,to:e})}#r(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(i=>i!==this.host.id),this.#i({is:"failed",from:this.term.id,error:e}))}#d(e,i,n){let s=this.#n,
o=this.#a(e),r=this.term.id,a=h=>this.#i({is:"result",from:r,to:e,id:i,result:h});if("query"in n){let h=Z=>this.#c(Z,a),
y=n.query.of==="status"?h:a;return void o.observations.set(i,s.observe(n.query,y))}let{command:d,args:c}=n;d==="watch"&&
(o.watch=c),d==="setOnline"&&this.#i({is:"online",from:r,online:!!c[0]}),(d==="watch"?this.#m():s.run(d,...c)).then(a,h=>this.#i(
{is:"result",from:r,to:e,id:i,error:mt(h)})).then(()=>d==="logout"&&this.#r(mt(Ce())))}#c(e,i){let n=async()=>{e.phase===
"stopped"&&await this.#n.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(n).then(()=>i(e))}#a(e){let i=this.#e.
get(e);if(i)return i;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(o=>o()),this.#m());return this.#l(e,this.term.over,s).catch(()=>{}),n}#l(e,i,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:i},n)}#m(){let e=i=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[i]))];return this.#n.run(
"watch",e(0),e(1))}};function mt(t){let{reason:e,message:i}=F(t,"STORE");return{reason:e,message:i}}var is="records",Sr=0,Tr=t=>[t];async function ss(t,e){let i=new ns(t,e);return await i.open(),{async scan(n,s){if(s<n)return[];let o=IDBKeyRange.bound(
n,s),[r,a]=await i.transact("readonly",c=>[c.getAllKeys(o),c.getAll(o)]),d=a.result;return r.result.map((c,p)=>[c,d[p]])},
commit:n=>i.transact("readwrite",s=>{for(let[o,r]of n.deletes)o<=r&&s.delete(IDBKeyRange.bound(o,r));for(let[o,r]of n.puts)
s.put(r,o)}),close:()=>i.end()}}var es=()=>new S("STORE","the browser has cleared the local store"),Id=["InvalidStateErr\
or","AbortError","UnknownError"],ns=class{constructor(e,i){this.name=e;this.term=i}name;term;#e;#t;#n;#s;async open(){try{
if(this.#t=await this.#o(),!this.term)return;let{rivals:e}=this.term;await this.#r("readwrite",i=>{i.delete(IDBKeyRange.
lowerBound([]));for(let n of e)i.put("",Tr(n))})}catch(e){throw this.end(F(e,"STORE"))}}end(e=new S("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#s??=e}transact(e,i){return this.#r(e,i).catch(async n=>{if(this.#s||!Id.
includes(n?.name))throw n;return await(this.#n??=this.#i().finally(()=>this.#n=void 0)),this.#r(e,i)}).catch(n=>Promise.
reject(this.#s??F(n,"STORE")))}async#i(){this.#e.close(),await this.#o()!==this.#t&&this.end(es())}async#o(){let e=B(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),i=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(is).put(Math.random(),Sr);this.end(es()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(si()):e.error)});i.onversionchange=({newVersion:n})=>this.
end(n===null?es():si());try{return(await ts(i,"readonly",n=>n.get(Sr))).result}finally{this.#e=i,this.#s&&i.close()}}async#r(e,i){
let{term:n}=this;if(this.#s||n?.over.aborted)throw this.end();if(!n)return ts(this.#e,e,i);let s=Tr(n.id),o;try{let r=await ts(
this.#e,e,a=>(e==="readonly"?o=a.count(s):(a.add("",s),a.delete(s)),i(a)));if(!o?.result)return r}catch(r){if(r.name!=="\
ConstraintError")throw r}throw n.end(),this.end()}};function ts(t,e,i){return new Promise((n,s)=>{let o=t.transaction(is,
e,{durability:"strict"});o.onabort=()=>s(o.error??"the transaction was aborted");try{let r=i(o.objectStore(is));o.oncomplete=
()=>n(r),o.commit?.()}catch(r){s(r),o.abort()}})}async function as(t){B(globalThis.navigator?.locks,"navigator.locks","use Device.open"),B(globalThis.BroadcastChannel,"B\
roadcastChannel","use Device.open"),br(t);let e=new rs(t);return await e.run("stats"),new Ui(t.user,e)}var Mr=1e3,Ud=2,os=6,
rs=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#t);
let{signal:i}=this.#s;this.#d=new ji(this.#t,!e.store,i,n=>this.#P(n)),this.#i=navigator.locks.request(`${this.#t}/${this.#e}`,
()=>{this.#n.onmessage=({data:s})=>this.#S(s),this.#y({is:"who",from:this.#e});let n=setInterval(()=>this.#O(),Mr);return this.#d.
run().finally(()=>clearInterval(n))}).catch(n=>this.#x(F(n,"STORE"))),this.observe({of:"status"},n=>this.#f=n)}options;#e=Ge();#t;#n;#s=new AbortController;#i;#o=new Map;#r=new Map;#d;#c=0;#a;#l;#m=0;#p=!1;#h=Date.
now();#f={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#g;#u=!1;get clockOffset(){return this.#f.clockOffset}run(e,...i){
return e==="logout"&&this.#s.signal.aborted?this.#b():(e==="watch"&&(this.#g=i),e==="setOnline"&&(this.#u=!i[0]),new Promise(
(n,s)=>{this.#s.signal.throwIfAborted(),this.#v({request:{command:e,args:structuredClone(i)},resolve:n,reject:s})}))}observe(e,i){
let n=this.#v({request:{query:e},resolve:i});return this.#s.signal.aborted?this.#M(n):this.#p&&e.of==="status"&&queueMicrotask(
()=>this.#k(n,this.#f)),()=>{this.#o.delete(n),this.#a&&this.#y({is:"unsubscribe",from:this.#e,to:this.#a,id:n})}}consume(e,i){
this.#r.set(e,i),this.#l?.consume(e,i)}async close(){this.#a&&await this.run("markRead","",0).catch(()=>{}),this.#x(Ce()),
await this.#i}async#b(){await this.#i,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw Ce();
let i=await(this.options.store??ss)(this.#t);await oi(i).finally(()=>i.close?.())})}#v(e){let i=++this.#c;return this.#o.
set(i,e),this.#a&&this.#y({is:"request",from:this.#e,to:this.#a,id:i,request:e.request}),i}#y(e){this.#s.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#l?.term.id)&&this.#n.postMessage(e),queueMicrotask(()=>this.#S(e)))}#S(e){if(!this.#s.
signal.aborted&&(this.#l?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#A(e.from),e.is){case"holder":return this.#T(e.from);case"result":return e.from===this.#a?this.#k(e.id,e.result,e.error):
void 0;case"online":return void(this.#u=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#x(
new S(e.error.reason,e.error.message))}}#T(e){if(e===this.#a)return;let i=!!this.#a;this.#a=e,this.#p=!1,this.#w(e,i),this.#u&&
this.#v({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#g&&this.#v({request:{command:"watch",args:this.#g},
resolve(){}})}#w(e,i=!0){let n=this.#e;for(let[s,o]of this.#o)o.repeated=i,i&&"query"in o.request&&this.#y({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#y({is:"request",from:n,to:e,id:s,request:o.request})}#k(e,i,n){let s=this.#o.get(e);s&&"co\
mmand"in s.request&&this.#o.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(i):s?.reject?.(new S(
n.reason,n.message))}#x(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#n.close();for(let i of this.#o.keys())this.#M(
i)}}#M(e){let{request:i,reject:n}=this.#o.get(e),s=this.#s.signal.reason,o={...this.#f,phase:"failed",error:mt(s)};"quer\
y"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#k(e,o)),n?.(s)}async#P(e){let{options:i}=this,n=this.#t,s=()=>i.
store?.(n)??ss(n,e),o={id:this.#e,name:n,options:i,consumers:this.#r,openStore:s,say:this.#y.bind(this)};this.#l=new Li(
o,e),await this.#l.run()}#O(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#h>os*Mr;if(this.#h=Date.now(),e&&this.#a&&
this.#a!==this.#l?.term.id&&this.#w(this.#a),++this.#m%Ud===0&&this.#y({is:"who",from:this.#e}),!(this.#m<os)){if(!this.#p){
this.#p=!0;let i=mt(N("the tab that holds the store does not answer"));this.#D({...this.#f,phase:"connecting",error:i})}
this.#d.takeOver(()=>this.#m>=os).catch(()=>{})}}#A(e){this.#m=0,!(e!==this.#a||!this.#p)&&(this.#p=!1,this.#w(e))}#D(e){
for(let[i,{request:n}]of this.#o)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#k(i,e))}};function ds(t,e=B(globalThis.WebSocket,"WebSocket","pass one")){return js(t,(i,n)=>{let s=new e(i.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),o=[];return s.addEventListener("open",()=>{o?.forEach(r=>s.send(r)),o=void 0}),s.addEventListener(
"message",({data:r})=>{try{n.frame(JSON.parse(String(r)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
N("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(N("the WebSocket was closed"))),{send:r=>o?o.push(
JSON.stringify(r)):s.send(JSON.stringify(r)),close:()=>s.close()}})}async function Ht(t,e,i){let n=i?{Authorization:"Bearer "+i}:void 0,s=await fetch("api/"+t,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new ve("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var Pr=async()=>(await Ht("gateways")).map(t=>t.startsWith("/")?location.origin+t:t),Or=()=>Ht(
"search-server"),Fi=(t,e)=>Ht("sign-in",{user:t,device:e}),Ni=class{constructor(e){this.session=e}session;token=()=>Ht("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,i){return this.#e("membe\
rs",{conversation:e,members:i})}remove(e,i){return this.#e("remove",{conversation:e,user:i})}rename(e,i){return this.#e(
"rename",{conversation:e,title:i})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,i){
return Ht(e,i,await this.token())}};var Dr=11;function qd(t,e){var i=e.attributes,n,s,o,r,a;if(!(e.nodeType===Dr||t.nodeType===Dr)){for(var d=i.length-1;d>=
0;d--)n=i[d],s=n.name,o=n.namespaceURI,r=n.value,o?(s=n.localName||s,a=t.getAttributeNS(o,s),a!==r&&(n.prefix==="xmlns"&&
(s=n.name),t.setAttributeNS(o,s,r))):(a=t.getAttribute(s),a!==r&&t.setAttribute(s,r));for(var c=t.attributes,p=c.length-
1;p>=0;p--)n=c[p],s=n.name,o=n.namespaceURI,o?(s=n.localName||s,e.hasAttributeNS(o,s)||t.removeAttributeNS(o,s)):e.hasAttribute(
s)||t.removeAttribute(s)}}var Bi,jd="http://www.w3.org/1999/xhtml",j=typeof document>"u"?void 0:document,Ld=!!j&&"conten\
t"in j.createElement("template"),Nd=!!j&&j.createRange&&"createContextualFragment"in j.createRange();function Fd(t){var e=j.
createElement("template");return e.innerHTML=t,e.content.childNodes[0]}function Bd(t){Bi||(Bi=j.createRange(),Bi.selectNode(
j.body));var e=Bi.createContextualFragment(t);return e.childNodes[0]}function Hd(t){var e=j.createElement("body");return e.
innerHTML=t,e.childNodes[0]}function $d(t){return t=t.trim(),Ld?Fd(t):Nd?Bd(t):Hd(t)}function Hi(t,e){var i=t.nodeName,n=e.
nodeName,s,o;return i===n?!0:(s=i.charCodeAt(0),o=n.charCodeAt(0),s<=90&&o>=97?i===n.toUpperCase():o<=90&&s>=97?n===i.toUpperCase():
!1)}function Gd(t,e){return!e||e===jd?j.createElement(t):j.createElementNS(e,t)}function Kd(t,e){for(var i=t.firstChild;i;){
var n=i.nextSibling;e.appendChild(i),i=n}return e}function cs(t,e,i){t[i]!==e[i]&&(t[i]=e[i],t[i]?t.setAttribute(i,""):t.
removeAttribute(i))}var _r={OPTION:function(t,e){var i=t.parentNode;if(i){var n=i.nodeName.toUpperCase();n==="OPTGROUP"&&
(i=i.parentNode,n=i&&i.nodeName.toUpperCase()),n==="SELECT"&&!i.hasAttribute("multiple")&&(t.hasAttribute("selected")&&!e.
selected&&(t.setAttribute("selected","selected"),t.removeAttribute("selected")),i.selectedIndex=-1)}cs(t,e,"selected")},
INPUT:function(t,e){cs(t,e,"checked"),cs(t,e,"disabled"),t.value!==e.value&&(t.value=e.value),e.hasAttribute("value")||t.
removeAttribute("value")},TEXTAREA:function(t,e){var i=e.value;t.value!==i&&(t.value=i);var n=t.firstChild;if(n){var s=n.
nodeValue;if(s==i||!i&&s==t.placeholder)return;n.nodeValue=i}},SELECT:function(t,e){if(!e.hasAttribute("multiple")){for(var i=-1,
n=0,s=t.firstChild,o,r;s;)if(r=s.nodeName&&s.nodeName.toUpperCase(),r==="OPTGROUP")o=s,s=o.firstChild,s||(s=o.nextSibling,
o=null);else{if(r==="OPTION"){if(s.hasAttribute("selected")){i=n;break}n++}s=s.nextSibling,!s&&o&&(s=o.nextSibling,o=null)}
t.selectedIndex=i}}},$t=1,Er=11,Cr=3,Rr=8;function Ae(){}function Wd(t){if(t)return t.getAttribute&&t.getAttribute("id")||
t.id}function Vd(t){return function(i,n,s){if(s||(s={}),typeof n=="string")if(i.nodeName==="#document"||i.nodeName==="HT\
ML"){var o=n;n=j.createElement("html"),n.innerHTML=o}else if(i.nodeName==="BODY"){var r=n;n=j.createElement("html"),n.innerHTML=
r;var a=n.querySelector("body");a&&(n=a)}else n=$d(n);else n.nodeType===Er&&(n=n.firstElementChild);var d=s.getNodeKey||
Wd,c=s.onBeforeNodeAdded||Ae,p=s.onNodeAdded||Ae,h=s.onBeforeElUpdated||Ae,y=s.onElUpdated||Ae,Z=s.onBeforeNodeDiscarded||
Ae,ee=s.onNodeDiscarded||Ae,dn=s.onBeforeElChildrenUpdated||Ae,cn=s.skipFromChildren||Ae,Vt=s.addChild||function(g,b){return g.
appendChild(b)},pt=s.childrenOnly===!0,he=Object.create(null),_e=[];function Ee(g){_e.push(g)}function Ts(g,b){if(g.nodeType===
$t)for(var P=g.firstChild;P;){var k=void 0;b&&(k=d(P))?Ee(k):(ee(P),P.firstChild&&Ts(P,b)),P=P.nextSibling}}function zt(g,b,P){
Z(g)!==!1&&(b&&b.removeChild(g),ee(g),Ts(g,P))}function ln(g){if(g.nodeType===$t||g.nodeType===Er)for(var b=g.firstChild;b;){
var P=d(b);P&&(he[P]=b),ln(b),b=b.nextSibling}}ln(i);function un(g){p(g);for(var b=g.firstChild;b;){var P=b.nextSibling,
k=d(b);if(k){var x=he[k];x&&Hi(b,x)?(b.parentNode.replaceChild(x,b),Jt(x,b)):un(b)}else un(b);b=P}}function la(g,b,P){for(;b;){
var k=b.nextSibling;(P=d(b))?Ee(P):zt(b,g,!0),b=k}}function Jt(g,b,P){var k=d(b);if(k&&delete he[k],!P){var x=h(g,b);if(x===
!1||(x instanceof HTMLElement&&(g=x,ln(g)),t(g,b),y(g),dn(g,b)===!1))return}g.nodeName!=="TEXTAREA"?ua(g,b):_r.TEXTAREA(
g,b)}function ua(g,b){var P=cn(g,b),k=b.firstChild,x=g.firstChild,He,oe,$e,Yt,ge;e:for(;k;){for(Yt=k.nextSibling,He=d(k);!P&&
x;){if($e=x.nextSibling,k.isSameNode&&k.isSameNode(x)){k=Yt,x=$e;continue e}oe=d(x);var Xt=x.nodeType,be=void 0;if(Xt===
k.nodeType&&(Xt===$t?(He?He!==oe&&((ge=he[He])?$e===ge?be=!1:(g.insertBefore(ge,x),oe?Ee(oe):zt(x,g,!0),x=ge,oe=d(x)):be=
!1):oe&&(be=!1),be=be!==!1&&Hi(x,k),be&&Jt(x,k)):(Xt===Cr||Xt==Rr)&&(be=!0,x.nodeValue!==k.nodeValue&&(x.nodeValue=k.nodeValue))),
be){k=Yt,x=$e;continue e}oe?Ee(oe):zt(x,g,!0),x=$e}if(He&&(ge=he[He])&&Hi(ge,k))P||Vt(g,ge),Jt(ge,k);else{var pn=c(k);pn!==
!1&&(pn&&(k=pn),k.actualize&&(k=k.actualize(g.ownerDocument||j)),Vt(g,k),un(k))}k=Yt,x=$e}la(g,x,oe);var Ps=_r[g.nodeName];
Ps&&Ps(g,b)}var C=i,Qt=C.nodeType,Ms=n.nodeType;if(!pt){if(Qt===$t)Ms===$t?Hi(i,n)||(ee(i),C=Kd(i,Gd(n.nodeName,n.namespaceURI))):
C=n;else if(Qt===Cr||Qt===Rr){if(Ms===Qt)return C.nodeValue!==n.nodeValue&&(C.nodeValue=n.nodeValue),C;C=n}}if(C===n)ee(
i);else{if(n.isSameNode&&n.isSameNode(C))return;if(Jt(C,n,pt),_e)for(var mn=0,ma=_e.length;mn<ma;mn++){var fn=he[_e[mn]];
fn&&zt(fn,fn.parentNode,!1)}}return!pt&&C!==i&&i.parentNode&&(C.actualize&&(C=C.actualize(i.ownerDocument||j)),i.parentNode.
replaceChild(C,i)),C}}var zd=Vd(qd),Ir=zd;function f(t,e={},...i){let n=document.createElement(t);for(let[s,o]of Object.entries(e))o!==!1&&o!==void 0&&n.setAttribute(
s,String(o));return n.append(...i.filter(s=>!!s)),n}var De=t=>Object.keys(t).filter(e=>t[e]).join(" "),m=(t,e)=>t.querySelector(
e),Be=t=>document.importNode(m(document,"#"+t).content.firstElementChild,!0);function se(t,e){Ir(t,f(t.localName,{},...e),
{childrenOnly:!0,getNodeKey:i=>i instanceof HTMLElement?i.dataset.key:void 0,onBeforeElUpdated(i,n){return n.toggleAttribute(
"open",i.hasAttribute("open")),!i.isEqualNode(n)}})}function L(t,e){t.textContent!==e&&(t.textContent=e)}function pe(t,e){
t.addEventListener("click",i=>{let n=i.target.closest("button");n&&e(n.dataset)})}async function Gt(t,e){let i=t.querySelectorAll(
"button");i.forEach(n=>n.disabled=!0);try{await e(),m(t,".error").textContent=""}catch(n){m(t,".error").textContent=n.message}
i.forEach(n=>n.disabled=!1)}function $i(t,e){t.onsubmit=i=>{i.preventDefault(),Gt(t,()=>e(n=>String(new FormData(t).get(
n)??"").trim()))}}function Gi(t,e){return e.dataset.colour=String([...t].reduce((i,n)=>(i*31+n.codePointAt(0))%1009,0)%6),
e}var Ki="service:chat",A=t=>de(t).replace(/^user:/,"");var Kt=50,Wi=class{constructor(e,i){this.account=e;this.timeline=i}account;timeline;window;members=[];count=0;#e;#t=0;get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:i,role:n}=this.timeline,s=n&&(e??i)?this.id.
replace(/^conv\//,""):"";return A(this.partner)||e?.title||e?.name||s}get dormant(){let{attributes:e,announced:i,pinned:n}=this.
timeline;return i===0&&!n&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"}get moderates(){return this.timeline.role==="moderator"}get others(){return this.partner?[A(this.partner)]:
this.members.filter(e=>e.principal!==this.account.principal).map(e=>e.name)}show(e){e<=this.count||(this.count=e,this.#e?.(),
this.#e=this.account.device.window(this.id,0,e,i=>{this.window=i,this.account.changed()}))}async readMembers(){let e=++this.#t,
i={list_participants:{timeline:this.id,page_size:1e3}},n=await this.account.device.call(i).catch(()=>{});!n?.list_participants||
e!==this.#t||(this.members=(n.list_participants.participants??[]).map(({user:s,role:o})=>({principal:s,name:A(s),moderator:o===
"PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.#e?.(),this.window=void 0,this.count=0}};var Ur=2e3,Vi=class{constructor(e,i,n){this.principal=e;this.device=i;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#n="";#s=-1/0;async watch(e,i){
let n=JSON.stringify([e,i]);n!==this.#n&&(this.#n=n,i!==this.#t&&(this.#t=i,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,i?[i]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#i(n)),this.changed()}take({
presence:e,receipt:i,signal:n}){if(e&&this.online.set(A(e.user),!!e.devices),i&&this.#i(i),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let o=A(n.sender);clearTimeout(this.typing.get(o)),this.typing.set(o,setTimeout(
()=>this.stopTyping(o),2*Ur))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#s<Ur)return;this.#s=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,i,n){return e.filter(s=>(this.#e.get(s)?.[i]??
0)>=n)}#i(e){if(e.timeline!==this.#t)return;let i=A(e.reader),{delivered:n=0,read:s=0}=this.#e.get(i)??{};this.#e.set(i,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,de(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var zi=class{constructor(e,i,n,s){this.principal=e;this.device=i;this.backend=n;this.changed=s;this.user=A(e),this.live=
new Vi(e,i,s),i.status(o=>{let r=o.phase==="online"&&this.status?.phase!=="online";this.status=o,o.phase==="online"?this.
live.readCursors():this.live.online.clear(),(r||this.current?.members.length===0)&&this.current?.readMembers(),s()}),i.outbox(
o=>{this.outbox=o,s()}),i.timelines(o=>this.#d(o.filter(r=>r.id.startsWith("conv/")))),i.totals(({badge:o})=>{this.badge=
o,s()})}principal;device;backend;changed;user;live;status;outbox=[];badge=0;openId="";#e=new Map;#t=[];#n;#s;#i=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title).sort((e,i)=>+e.dormant-+i.dormant)}get current(){let e=this.#e.get(this.openId);
return e?.title?e:void 0}open(e){let i=this.#e.get(this.openId);i&&i.id!==e&&(i.close(),this.device.follow(i.id,O.Background)),
this.openId=e,(!i||i.id!==e)&&this.#o(e),this.#d(this.#t)}async leave(e){this.#i.add(e);try{await this.backend.leave(e)}catch(i){
throw this.#i.delete(e),i}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.
timeline.left?void 0:this.current,i=e?.members.map(s=>s.principal)??[],n=new Set([...i,...this.conversations.flatMap(s=>s.
partner??[])]);n.delete(this.principal),this.live.watch([...n].slice(0,1024).sort(),e?.id??"")}take(e){e.kind==="news"&&
this.live.take(e.frame),!(e.kind!=="arrived"||e.timeline!==this.openId)&&(this.live.stopTyping(A(e.new.sender)),e.new.sender===
Ki&&this.current?.readMembers())}#o(e){this.#s?.(),this.#n=void 0,this.#s=void 0,!(!e||this.#e.has(e))&&(this.#s=this.device.
window(e,0,1,({timeline:i})=>{i.hidden&&(this.#n=i,this.#d(this.#t))}))}#r(){let e=this.current;!e||e.count>0||(this.device.
follow(e.id,O.OnScreen),e.show(Kt),e.readMembers())}#d(e){this.#t=e,e.some(n=>n.id===this.#n?.id)&&(this.#n=void 0);let i=this.#e;
this.#e=new Map;for(let n of this.#n?[this.#n,...e]:e){if(n.left&&this.#i.delete(n.id)){this.forget(n.id);continue}let s=i.
get(n.id)??new Wi(this,n);s.timeline=n,this.#e.set(n.id,s),i.delete(n.id)}i.forEach(n=>n.close()),this.#r(),this.changed()}};function Ji(t,e){let i=document.body.appendChild(Be(t)),n=m(i,"form");return $i(n,s=>e(s).then(()=>i.close())),m(i,".dis\
miss").onclick=()=>i.close(),i.onclose=()=>i.remove(),i.showModal(),{form:n,run:s=>Gt(n,()=>s().then(()=>i.close()))}}var qr=t=>t.
split(/[\s,]+/).filter(Boolean);async function jr({backend:t,conversations:e},i){let{form:n,run:s}=Ji("create",async d=>{
let c={title:d("title"),members:qr(d("members")),open:!!d("open"),hide_history:!!d("hide")},p=e.find(y=>y.timeline.attributes?.["\
tidemark.import.source"]&&!y.isGroup&&y.writable&&y.title===c.members.join(" ")),h=!c.title&&!c.open&&!c.hide_history;i(
h&&p?p.id:await t.create(c))});pe(n,({join:d})=>d&&s(()=>t.join(d).then(i)));let o=new Set(e.filter(d=>!d.timeline.left).
map(d=>d.id)),a=(await t.openGroups().catch(()=>[])).filter(({id:d})=>!o.has(d)).map(({id:d,title:c})=>f("li",{},f("span",
{},c),f("button",{type:"button",class:"plain","data-join":d,"aria-label":"Join "+c},"Join")));se(m(n,".people"),a),m(n,"\
.directory").hidden=a.length===0}async function Lr(t){let{account:e,id:i}=t,{form:n,run:s}=Ji("members",r=>e.backend.add(
i,qr(r("members"))));m(n,".leave").onclick=()=>s(()=>e.leave(i)),pe(n,({remove:r})=>r&&s(()=>e.backend.remove(i,r)));let o=()=>se(
m(n,".people"),t.members.map(r=>Jd(t,r)));o(),await t.readMembers(),o()}function Jd({account:t,moderates:e},{name:i,moderator:n}){
let s=i===t.user,o=s||t.live.online.get(i),r=[s&&"you",n&&"moderator",o&&!s&&"online"].filter(Boolean).join(", "),a={type:"\
button",class:"plain danger","data-remove":i,"aria-label":"Remove "+i};return f("li",{class:De({online:o}),"data-key":i},
f("span",{},i,r&&f("small",{}," "+r)),e&&!s&&f("button",a,"Remove"))}var Fr="chat.devices",Nr=["laptop","phone","tablet"],Br=()=>{},Y=()=>JSON.parse(localStorage.getItem(Fr)??"[]");function Hr(t){
addEventListener("storage",Br=t),t()}function ls(t){localStorage.setItem(Fr,JSON.stringify(t)),Br()}var $r=()=>`${Nr[Y().
length%Nr.length]}-${crypto.randomUUID().slice(0,8)}`;function ft(t){let e=Y(),i=e.findIndex(n=>n.device===t.device);ls(
i<0?[...e,t]:e.with(i,t))}var Gr=t=>ls(Y().filter(e=>e.device!==t)),Kr=(t,e)=>ls(Y().map(i=>i.device===t?{...i,cut:e}:i)),
us=t=>Y().some(e=>e.device===t&&e.cut);var ms="service-worker.js",Qd=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>ms});async function Wr(t){
await navigator.serviceWorker.register(Qd?.createScriptURL(ms)??ms);let{pushManager:e}=await navigator.serviceWorker.ready,
i={userVisibleOnly:!0,applicationServerKey:t};try{return await e.subscribe(i)}catch(n){if(n.name!=="InvalidStateError")throw n;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(i)}}var Qi=class{constructor(e,i){this.device=e;this.
backend=i}device;backend;#e="";get on(){return Y().some(e=>e.device===this.device&&e.push)}async arePossible(){return"Pu\
shManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Wr(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Wr(this.#e)),this.#t(!0)}async turnOff(){!Y().some(i=>i.push&&i.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let i=Y().find(n=>n.device===this.device);i&&ft({...i,push:e})}};function Vr(t){let e=()=>{let i=new URLSearchParams(
location.hash.slice(1)),[n,s]=[i.get("device"),i.get("conversation")];!n||!s||(history.replaceState(null,"",location.pathname+
location.search),t(n,s))};addEventListener("hashchange",e),e()}var zr=({id:t,seq:e})=>({reply_to:t,reply_seq_id:String(e)}),Yd=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function Jr({
id:t,attributes:e},i){let{reply_to:n="",reply_seq_id:s}=e,o=!s&&Yd.test(t)&&/^[1-9]\d*$/.test(n);return i.find(r=>(o?String(
r.seq):r.id)===n)}function Yi({sender:t,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==t.toLowerCase()?`${t} (${e}\
)`:t}function fs({attributes:t}){let e=i=>typeof i=="string"?i:"";try{return JSON.parse(t.attachments??"[]").map(({title:n,
name:s,url:o,path:r})=>{let a=e(n)||e(s)||e(r).split("/").at(-1)||"unnamed",d=[o,r].map(e).find(c=>/^https?:/.test(c));return d?
`File: ${a} ${d}`:`File: ${a}`})}catch{return[]}}var Xi=t=>t.text||(fs(t)[0]??"");var ps=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]);function Qr(t,e,i){return{type:"rea\
ction",payload:e,attributes:{target:String(t),on:String(i)},silent:!0}}function Yr(t,e,i){let n=ae(i);if(!ps.has(n))return;
let s=t.get(n)??new Set;i.attributes?.on==="true"?s.add(e):s.delete(e),s.size>0?t.set(n,s):t.delete(n)}var Xr={recalled:!0,text:"Message removed",attributes:{}},Wt=({type:t})=>t!=="reaction"&&t!=="about",hs=({reason:t})=>t===
"PARTICIPANTS_CHANGED"||t==="DIVERGED";function en(t){return{id:t.message_id,seq:u(t),sender:A(t.sender),text:ae(t),reactions:new Map,
time:new Date(t.client_time??t.server_time),attributes:t.attributes??{},edited:!!(t.revision??t.attributes?.edited),notice:t.
sender===Ki,...t.revision?.redacted&&Xr}}function Zi(t,e){return{id:t.id,seq:0,sender:e,text:ae(t),reactions:new Map,time:new Date(
t.clientTime||t.sinceMillis),attributes:t.attributes,pending:t}}function Zr(t,e){let i=Number(t?.timeline.attributes?.["\
tidemark.import.start"])||0,n=(t?.messages??[]).filter(a=>u(a)>=i),s=n.filter(Wt).map(en),o=new Map(s.map(a=>[a.seq,a])),
r=(a,d)=>{let c=d.type==="reaction"&&o.get(Number(d.attributes?.target));c&&Yr(c.reactions,a,d)};n.forEach(a=>r(A(a.sender),
a));for(let a of t?.pending??[]){if(a.kind==="append"){Wt(a)?s.push(Zi(a,e)):a.reason?Object.assign(o.get(Number(a.attributes.
target))??{},{pending:a}):r(e,a);continue}let d=a.kind==="recall"?Xr:{text:ae(a),edited:!0},c=o.get(a.target);hs(a)?s.push(
{...Zi(a,e),...d}):c&&Object.assign(c,{pending:a},!a.reason&&d)}return s}var gs=t=>new Intl.DateTimeFormat(void 0,t).format,
ea=t=>t.toDateString()===new Date().toDateString(),Xd=gs({dateStyle:"long"}),Zd=gs({dateStyle:"medium"}),bs=gs({timeStyle:"\
short"}),vs=t=>ea(t)?"Today":Xd(t),ta=t=>ea(t)?bs(t):Zd(t);var ia=await Or(),ec=200,tn=class{constructor(e){this.account=e}account;#e="";#t;#n;get answered(){return!!this.#t}ask(e,i){
let n=JSON.stringify([e,[...i].sort()]);if(!ia||n===this.#e)return;this.#n?.abort(),[this.#e,this.#t,this.#n]=[n,void 0,
new AbortController];let{signal:s}=this.#n;e&&setTimeout(async()=>{let o=await this.#s(e,i,s).catch(()=>{});!o||s.aborted||
(this.#t=o,this.account.changed())},ec)}hits(e){return(this.#t??[]).filter(i=>i.timeline===e).map(i=>({seq:Number(i.seq_id),
sender:A(i.sender),time:new Date(i.server_time),excerpt:(i.snippet??[]).map(({text:n,match:s})=>s?f("mark",{},n):n)}))}async#s(e,i,n){
n.throwIfAborted();let{backend:s,principal:o,user:r}=this.account,a=await s.token(),d=o===r?i.map(c=>({timeline:c})):[{prefix:"\
conv/"}];return(await Promise.all(d.map(c=>tc({query:e,...c},a,n)))).flat()}};async function tc(t,e,i){let n=await fetch(
ia+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:i,body:JSON.stringify({...t,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var ys={All:()=>!0,Groups:t=>t.isGroup,People:t=>!t.isGroup},ws=50,nn=class{constructor(e,i,n){this.root=e;this.account=
i;this.#e=m(e,".search"),this.#t=new tn(i),this.#e.oninput=i.changed,pe(e,({folder:s,conversation:o,seq:r})=>{o&&n(o,Number(
r??0)),this.#n=s??this.#n,i.changed()})}root;account;#e;#t;#n="All";#s=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;se(m(this.root,".folders"),Object.keys(ys).
map(a=>this.#i(a)));let i=this.#e.value.trim(),n=this.account.conversations.filter(ys[this.#n]);this.#t.ask(this.account.
status?.phase==="online"?i:"",n.map(a=>a.id));let s=i?await this.#c(n,i):n.map(a=>this.#r(a));if(e!==this.#s)return;se(m(
this.root,".list"),s.slice(0,i?ws:void 0));let o=this.#t.answered?"here and on the server":"on this device",r=`${s.length}\
 found ${o}${s.length>ws?`, ${ws} shown`:""}`;L(m(this.root,".note"),i?r:s.length?"":"No conversations yet")}#i(e){let i={
"data-folder":e,"aria-pressed":String(e===this.#n)};return f("button",i,e,na(this.account.conversations.filter(ys[e])))}#o(e){
let{outbox:i,user:n}=this.account,s=i.findLast(r=>r.timeline===e.id&&r.kind==="append"&&Wt(r)),{newest:o}=e.timeline;return s?
Zi(s,n):o&&Wt(o)?en(o):void 0}#r(e){let i=this.#o(e),n=i?.sender===this.account.user?"You: ":e.isGroup?`${i?.sender}: `:
"",o=this.account.outbox.some(d=>d.timeline===e.id&&hs(d))?"Not sent: open to decide":i?n+Xi(i):"No messages yet",r=e.timeline.
left?"You are no longer a member":o,a=e.id===this.account.openId&&"true";return f("li",{"data-key":e.id},f("button",{class:"\
row","data-conversation":e.id,"aria-current":a},...this.#d(e,i),f("span",{class:"flags"},e.timeline.muted&&Be("muted"),e.
timeline.pinned&&Be("pinned")),f("span",{class:"preview"},r),na([e])))}#d(e,i){let n=!e.isGroup&&this.account.live.online.
get(e.title),s=f("span",{class:De({avatar:!0,group:e.isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());
return[Gi(e.title,s),f("strong",{},e.title),n&&f("span",{class:"unseen"},"online"),i&&f("time",{},ta(i.time))]}async#c(e,i){
let n=new RegExp(i.replace(/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu");return(await Promise.all(e.map(async o=>{let r=(await this.
account.device.messages(o.id)).filter(c=>c.type==="text").map(en),a=r.filter(c=>!c.recalled&&n.test(c.text)),d=new Set([
...a,...r.filter(c=>c.recalled)].map(c=>c.seq));return[...a.map(c=>({c:o,...c,excerpt:ic(c.text,n)})),...this.#t.hits(o.
id).filter(c=>!d.has(c.seq)).map(c=>({c:o,...c}))]}))).flat().sort((o,r)=>+r.time-+o.time).map(o=>f("li",{"data-key":`${o.
c.id} ${o.seq}`},f("button",{class:"row found","data-conversation":o.c.id,"data-seq":o.seq},...this.#d(o.c,o),f("span",{
class:"preview"},`${o.sender}: `,...o.excerpt))))}};function na(t){let{badge:e,badgeDialogs:i,unreadDialogs:n}=Fe(t.map(
o=>o.timeline)),s=e?" unread":i?"marked as unread":"unread, muted";return n>0&&f("span",{class:De({badge:!0,dot:!e,quiet:!i})},
e>0&&String(e),f("span",{class:"unseen"},s))}function ic(t,e){let{index:n,0:s}=e.exec(t),o=n+s.length;return[n>30&&"\u2026",
t.slice(Math.max(0,n-30),n),f("mark",{},s),t.slice(o,o+30),t.length>o+30&&"\u2026"]}var sn=class{constructor(e,i){this.account=i;let n=m(e,".composer");this.#e=m(n,"textarea"),this.#t=m(e,".context"),m(this.#t,
"button").onclick=()=>this.#o(),n.onsubmit=s=>{s.preventDefault(),this.#r()},this.#e.oninput=()=>{this.#n.set(i.openId,{
...this.#s,text:this.#e.value}),i.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#o(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#n=new Map;get#s(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#i({text:this.#s.about?.edit?"":this.#s.text,about:{line:e,edit:!1}})}edit(e){
this.#i({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:i}=this.#s;this.#e.value!==
e&&(this.#e.value=e),this.#t.hidden=!i,m(this.#t,"p").textContent=i?`${i.edit?"Editing":"Replying to "+i.line.sender}: ${i.
line.text}`:""}#i(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#o(){this.#i({text:this.#s.about?.edit?
"":this.#s.text})}async#r(){let{device:e,openId:i}=this.account,n=this.#s,{about:s}=n,o=n.text.trim();if(!o)return;let r=s&&
(s.edit?s.line.attributes:zr(s.line)),a={type:"text",payload:o,attributes:r};this.#i({text:""});try{await(s?.edit?e.edit(
i,s.line.seq,a):e.send(i,a))}catch{this.#n.set(i,n),this.render()}}};var nc=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function ks(t){return t.split(nc).flatMap((e,i)=>{if(i%2===0)return[e];let n=sc(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[f("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function sc(t){let e=t.split(")").length-t.split("(").length,i=t.length;for(;"\
.,;:!?'".includes(t[i-1])||t[i-1]===")"&&e-- >0;)i--;return t.slice(0,i)}var oc={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function sa(t,e,i){let n=s=>s.sender===t.account.user;return e.flatMap((s,o)=>{let[r,a]=[e[o-1],
e[o+1]],d=vs(s.time),c=!r||vs(r.time)!==d,p=c&&f("li",{class:"day"},d);if(s.notice)return[p,f("li",{class:"notice","data\
-key":s.id},s.text)];let h=c||Yi(r)!==Yi(s),{pending:y,recalled:Z}=s,ee=n(s),dn=!a||!n(a)||!a.seq,cn=y?.state==="queued"||
y?.state==="unknown",Vt=De({message:!0,own:ee,first:h,recalled:Z,waiting:cn,failed:y?.reason}),pt=f("strong",{class:De({
sender:!0,unseen:ee||!h||!t.isGroup})},Yi(s)),{reply_to:he,topic:_e,forwarded_from:Ee}=s.attributes;return[p,f("li",{class:Vt,
"data-key":s.id,"data-seq":s.seq,tabindex:-1},f("div",{class:"bubble"},Gi(s.sender,pt),_e?xs(`Topic: ${_e}`):!!he&&rc(Jr(
s,e)),!!Ee&&xs(`Forwarded from ${Ee}`),...fs(s).map(xs),f("span",{class:"text"},...ks(s.text)),f("time",{},s.edited&&!Z&&
"edited \xB7 ",bs(s.time)),s.seq>0&&!Z&&t.writable&&ac(t,s,s.id===i)),!Z&&s.reactions.size>0&&dc(t,s,s.id===i),y?cc(y):ee&&
dn&&!t.timeline.left&&lc(t,s.seq))]})}var xs=t=>f("span",{class:"detail"},...ks(t));function rc(t){return f("span",{class:"\
quote"},f("span",{class:"unseen"},"In reply to "),t?`${t.sender}: ${Xi(t)}`:"an earlier message")}function ac(t,e,i){let n=e.
sender===t.account.user,s={"data-id":e.id,tabindex:!i&&-1},o=a=>f("button",{...s,"data-do":a},a),r=[...ps].map(([a,d])=>f(
"button",{...s,class:"emoji","data-do":"React","data-emoji":a,"aria-label":d},a));return f("div",{class:"actions"},o("Re\
ply"),n&&o("Edit"),n?o("Recall"):t.moderates&&o("Remove"),...r)}function dc(t,e,i){return f("div",{class:"reactions"},...[
...e.reactions].map(([n,s])=>f("button",{"data-do":"React","data-id":e.id,"data-emoji":n,title:[...s].join(", "),"aria-p\
ressed":String(s.has(t.account.user)),tabindex:!i&&-1,disabled:!t.writable&&""},`${n} ${s.size}`)))}function cc({id:t,state:e,
reason:i,detail:n}){let s=(r,a=r)=>!!i&&f("button",{"data-do":r,"data-id":t},a);if(i==="PARTICIPANTS_CHANGED")return f("\
p",{class:"state"},"The server was restored, and the members may have changed. Send this to those who are here now?",s("\
Retry","Send"),s("Discard"));if(i==="DIVERGED")return f("p",{class:"state"},"Not applied: the server has lost the messag\
e",s("Discard"));let o=i==="REFUSED"&&n?`: ${n}`:i&&` (${i})`;return f("p",{class:"state"},oc[e],o,s("Retry"),s("Discard"))}
function lc(t,e){let i=t.account.live.reached(t.others,"read",e),n=t.account.live.reached(t.others,"delivered",e);if(!t.
isGroup||!i.length)return f("p",{class:"state"},i.length?"Read":n.length?"Delivered":"Sent");let s=f("summary",{},`Read \
by ${i.length} of ${t.others.length}`);return f("details",{class:"receipt"},s,i.join(", "))}var oa=36e5;function ra(t){let{account:e,id:i,timeline:n}=t,{device:s}=e,o={[n.pinned?"Unpin":"Pin to the top"]:()=>s.pin(
i,!n.pinned),"Mute for an hour":()=>s.muteUntil(i,Date.now()+oa),"Mute for a day":()=>s.muteUntil(i,Date.now()+24*oa),"M\
ark as unread":()=>(e.open(""),s.setMarkedUnread(i,!0)),"Clear and hide until the next message":()=>(e.open(""),s.hide(i))},
{form:r,run:a}=Ji("options",d=>e.backend.rename(i,d("title")));m(r,"h2").textContent=t.title,m(r,".rename").hidden=!t.moderates,
m(r,"input").value=t.title,se(m(r,".choices"),Object.keys(o).map(d=>f("button",{type:"button",class:"plain","data-action":d},
d))),pe(r,({action:d})=>d&&a(o[d]))}var uc=40,on=class{constructor(e,i){this.root=e;this.account=i;this.#e=new sn(e,i),this.#t=m(e,".scroll"),this.#n=m(e,".\
messages"),m(e,".mute").onclick=()=>i.device.mute(i.openId,!i.current?.timeline.muted),m(e,".options").onclick=()=>ra(i.
current),m(e,".forget").onclick=()=>i.forget(i.openId),m(e,".older").onclick=()=>i.current?.show(i.current.count+Kt),m(e,
".composer").addEventListener("submit",()=>this.#t.scrollTop=0),pe(this.#n,n=>this.#a(n.do,n.id,n.emoji)),this.#t.onscroll=
()=>this.#d(),this.#t.onkeydown=n=>this.#c(n),this.#t.addEventListener("focusin",i.changed),this.#t.addEventListener("fo\
cusout",i.changed)}root;account;#e;#t;#n;#s=[];#i;open(e,i){this.account.open(e);let n=this.account.current;n?.timeline.
markedUnread&&this.account.device.setMarkedUnread(e,!1),i&&n?.show(n.timeline.complete-i+Kt/2),this.#i=i,this.#t.scrollTop=
0,this.#e.render()}render(e){let{account:i,root:n}=this;L(m(n,"h3"),e.title);let s=!e.writable&&!e.timeline.left&&"read-\
only";L(m(n,".presence"),[fc(e),mc(e),s].filter(Boolean).join(" \xB7 ")),m(n,".mute").ariaPressed=String(!!e.timeline.muted);
let o=!!e.timeline.left;m(n,".members").hidden=!e.isGroup||o,m(n,".mute").hidden=o,m(n,".options").hidden=o,m(n,".compos\
er").hidden=!e.writable,m(n,".gone").hidden=!o,L(m(n,".gone p"),o?"You were removed from this group, or left it on anoth\
er device.":""),m(n,".older").hidden=!e.window?.older;let r=[...i.live.typing.keys()],a=r.length?`${r.join(", ")} ${r.length>
1?"are":"is"} typing\u2026`:"";L(m(n,".typing"),a),this.#s=Zr(e.window,i.user),se(this.#n,sa(e,this.#s,this.#o()?.dataset.
key)),this.#e.render(),this.#r(),this.#d()}#o(){return this.#n.querySelector(".message:focus-within")}#r(){if(this.#i===
void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#t:this.#e,i=this.#i?this.#n.querySelector(`[data-seq="${this.#i}\
"]`):e;i?.focus(),i&&(this.#i=void 0)}#d(){let e=this.account.current?.window?.timeline;!e||e.left||e.read<e.complete&&!document.
hidden&&this.#t.scrollTop>-uc&&this.account.device.markRead(e.id,e.complete)}#c(e){let i={ArrowUp:-1,ArrowDown:1}[e.key];
if(!i)return;e.preventDefault();let n=[...this.#n.querySelectorAll(".message")],s=this.#o();(s?n[n.indexOf(s)+i]:n.at(-1))?.
focus()}#a(e,i,n){let{device:s,openId:o,user:r}=this.account,a=this.#s.find(d=>d.id===i);switch(this.#e.focus(),e){case"\
Reply":return this.#e.reply(a);case"Edit":return this.#e.edit(a);case"Recall":case"Remove":return s.recall(o,a.seq);case"\
React":return s.send(o,Qr(a.seq,n,!a.reactions.get(n)?.has(r)));case"Retry":return s.retry(o,i);case"Discard":return s.discard(
o,i)}}};function mc({timeline:{muted:t,mutedUntilMillis:e}}){return!t||!e?"":"muted until "+new Date(e).toLocaleString([],
{weekday:"short",hour:"numeric",minute:"2-digit"})}function fc({account:t,others:e,members:i,isGroup:n,timeline:s}){if(s.
left||n&&i.length===0)return"";let o=e.some(d=>t.live.online.has(d)),r=e.filter(d=>t.live.online.get(d)).length,a=i.length===
1?"1 member":`${i.length} members`;return n?o?`${a}, ${r+1} online`:a:o?r?"online":"offline":""}var pc={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},rn=class{constructor(e,i,n){
this.seat=e;this.showBadge=n;let s=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#i("h2").textContent=
s;let o=this.#i(".network");o.onchange=()=>Kr(e.device,!o.checked),this.#i(".sign-out").onclick=()=>this.#a(),this.#o(ds(
i)).catch(r=>L(this.#i(".trouble"),r.message))}seat;showBadge;element=Be("device");#e;#t;#n=!1;#s=0;followSwitch(){this.#i(
".notify").ariaPressed=String(!!this.#t?.on);let e=us(this.seat.device);this.#i(".network").checked=!e,!(!this.#e||e===this.#n)&&
(this.#n=e,L(this.#i(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#c()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#i(e){return m(this.element,e)}async#o(e){let{user:i,device:n}=this.seat;this.
seat.credentials||(this.seat.credentials=await Fi(i,n),ft(this.seat));let{principal:s,session:o}=this.seat.credentials,r=new Ni(
o),a=await as({user:s,device:n,token:r.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:h=>us(n)?{send(){},close(){}}:
e(h),onEvent:h=>this.#d(h)}),d=new zi(s,a,r,this.changed),c=new on(this.#i(".thread"),d),p=new nn(this.#i(".side"),d,(h,y)=>c.
open(h,y));this.#e={account:d,sidebar:p,thread:c},this.#i(".new").onclick=()=>jr(d,h=>c.open(h,0)),this.#i(".members").onclick=
()=>Lr(d.current),this.#i(".back").onclick=()=>{let h=d.openId;d.open(""),this.#c(),p.focus(h)},d.open(sessionStorage.getItem(
n)??""),this.#r(new Qi(n,r)),this.followSwitch()}async#r(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;let[
i,n]=[this.#i(".notify"),this.#i(".trouble")],s=o=>L(n,o.message);i.hidden=!1,i.onclick=()=>{L(n,""),(e.on?e.turnOff():e.
turnOn()).catch(s)},await e.renew().catch(s)}#d(e){let i=this.#e?.account;if(i?.take(e),e.kind==="history_changed"&&L(this.#i(
".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==
i?.openId||e.new.type!=="text")return;let[n,s]=[this.#i(".announcer"),A(e.new.sender)];s!==i.user&&n.append(f("span",{},
`${s}: ${ae(e.new)} `)),n.childElementCount>10&&n.firstElementChild.remove()}#c(){if(!this.#e||!this.element.isConnected)
return;let{account:e,sidebar:i,thread:n}=this.#e,{status:s,outbox:o,current:r}=e,a=s?.phase??"connecting";this.element.dataset.
phase=a;let d=a!=="online"&&o.length?` \xB7 ${o.length} to send`:"",c=a==="online"&&!s?.clusterAvailable;if(L(this.#i(".\
phase"),c?"Waiting for the cluster":pc[a]+d),(a==="failed"||a==="stopped")&&L(this.#i(".trouble"),s?.error?.message??""),
a!=="failed"){for(let p of[".new",".members"])this.#i(p).disabled=this.#n;this.element.classList.toggle("open",!!r),sessionStorage.
setItem(this.seat.device,e.openId),e.watch(),i.render(),r&&n.render(r)}}async#a(){let e=this.#e?.account,i=e?.outbox.length;
if(i&&!confirm(`Sign out, and lose what this device has not sent (${i})?`))return;let{user:n,device:s,credentials:o}=this.
seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(
`tidemark/${o?.principal??n}#${s}`),Gr(s)}};var hc=await Pr(),X=new Map,K=m(document,"#sign-in"),Ss=m(document,"#add"),aa=document.title;function da(){let e=[...new Map(
[...X.values()].reverse().map(n=>[n.seat.user,n.badge])).values()].reduce((n,s)=>n+s,0),i=e?`(${e}) ${aa}`:aa;document.title!==
i&&(document.title=i)}function an(t){K.hidden=!t&&X.size>0,Ss.hidden=!K.hidden,m(K,"#three").hidden=X.size>0,m(K,"#cance\
l").hidden=X.size===0,K.hidden||m(K,"input").focus()}async function ca(...t){for(let e of t){let i=$r();ft({user:e,device:i,
credentials:await Fi(e,i)})}K.reset(),an(!1)}Ss.onclick=()=>an(!0);m(K,"#cancel").onclick=()=>{an(!1),Ss.focus()};m(K,"#\
three").onclick=()=>Gt(K,()=>ca("histo","ronin","sydney"));$i(K,async t=>{await ca(t("user")),m(K.previousElementSibling,
".network").focus()});Hr(()=>{let t=Y();for(let[e,i]of X)t.some(n=>n.device===e)||(i.close(),X.delete(e));for(let e of t){
if(!X.has(e.device)){let i=new rn(e,hc,da);X.set(e.device,i),K.before(i.element)}X.get(e.device).followSwitch()}da(),an(
!1)});Vr((t,e)=>X.get(t)?.show(e));document.addEventListener("visibilitychange",()=>X.forEach(t=>t.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
